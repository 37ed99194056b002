package fleet_test

import (
	"context"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

// An unreadable integration may be on the selected pod, so a command for that pod must not succeed without it.
func TestCommandFailsForUnreadableIntegrationThatMayMatch(t *testing.T) {
	t.Parallel()
	statuses := []estate.Status{
		{Name: "ap", ServerURL: "https://prod.example"},
		{Name: "ar", ServerURL: "https://test.example", Reason: account.ReasonStorageUnreadable},
		{Name: "gl", Reason: account.ReasonStorageUnreadable},
	}
	outcomes := func(selection fleet.Selection) (got string) {
		selected, err := selection.Select(statuses)
		if err != nil {
			t.Fatal(err)
		}
		tasks := fleet.Tasks(selected, func(context.Context, estate.Status, bool) fleet.Result { return fleet.Resultf(fleet.Done, "done") })
		for _, result := range (fleet.Runner{}).Run(t.Context(), tasks) {
			got += result.Name + "=" + string(result.Outcome) + " "
		}
		return got
	}

	for want, selection := range map[string]fleet.Selection{
		"ap=done gl=failed ": {Pods: []string{"prod.example"}},
		"ap=done ":           {Pods: []string{"prod.example"}, Names: []string{"a*"}},
		"ar=failed ":         {Names: []string{"ar"}},
	} {
		if got := outcomes(selection); got != want {
			t.Errorf("%+v: got %q, want %q", selection, got, want)
		}
	}
}
