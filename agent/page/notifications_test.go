package page

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// scopeOfOne is an estate.ReceiverScope with one integration, as MOUNT/NAME.
type scopeOfOne string

func (s scopeOfOne) Includes(mount, name string) bool { return string(s) == mount+"/"+name }

func TestIntegrationNamesItsReceivers(t *testing.T) {
	agent := pagetest.Healthy(t)
	agent.Notifications = &estate.NotifierStatus{Receivers: []estate.Receiver{
		{Name: "on-call", Scope: scopeOfOne("oracle-financials/gl-prod"), MinSeverity: account.SeverityCritical},
		{Name: "treasury", Scope: scopeOfOne("oracle-financials/cm-treasury"), FailingSince: now},
		{Name: "admins"},
	}}

	for name, want := range map[string]string{
		"gl-prod":     "go to on-call (only if critical), admins",
		"cm-treasury": "go to treasury (failing), admins",
		"ap-prod":     "go to admins",
	} {
		wantText(t, fixture{agent}.page(t, "/integrations/oracle-financials/"+name), want)
	}
}

func TestMatchThatSelectsNothingShows(t *testing.T) {
	agent := pagetest.Healthy(t)
	agent.Notifications = &estate.NotifierStatus{Receivers: []estate.Receiver{{Name: "admins"}, {Name: "tax", EmptyMatchWarning: "Nothing matches."}}}

	notices := byClass(fixture{agent}.page(t, "/"), "notice")

	if len(notices) != 1 {
		t.Fatalf("got %d notices, want 1", len(notices))
	}
	wantText(t, notices[0], "receiver tax", "Nothing matches.")
}
