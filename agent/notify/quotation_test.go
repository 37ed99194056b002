package notify_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

const minutesOfADay = 24 * 60

// explained returns the change for an integration whose problem Oracle has explained.
func explained(words string) func(*estate.Status) {
	return func(s *estate.Status) {
		s.Message = wording.Paragraph(s.Message, wording.Quote(words))
		s.OracleMessage = words
	}
}

func wantQuotation(t *testing.T, messages []receiver.Message, want string) {
	t.Helper()
	for _, m := range messages {
		if m.OracleQuote != want {
			t.Errorf("the %s message %q has the quotation %q, want %q", m.Kind, m.Title, m.OracleQuote, want)
		}
	}
}

func TestChangedQuotationSendsNothingAndTheEndHasTheFirst(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	wantQuotation(t, s.set(0, 1, rejected, explained("Account is locked")).sends(1), "Account is locked")
	s.at(120).set(0, 1, rejected, explained("Password has expired")).sends(0)
	wantQuotation(t, s.at(minutesOfADay).sends(1), "Password has expired")

	s.at(minutesOfADay+10).set(0, 1, account.StateDisabled, disabledUntil(minutesOfADay+60)).sends(0)
	wantQuotation(t, s.at(minutesOfADay+20).set(0, 1, ok).sends(1), "Account is locked")
	wantQuotation(t, s.at(5*minutesOfADay).set(0, 1, rejected).sends(1), "")
}

func TestReminderDuringARepairKeepsTheQuotation(t *testing.T) {
	t.Parallel()
	waiting := func(s *estate.Status) { s.Reason = account.ReasonUnlockedWaiting }

	s := newSite(t)
	s.set(0, 1, rejected, explained("Account is locked")).sends(1)
	s.at(minutesOfADay-10).set(0, 1, rejected, waiting).sends(0)
	wantQuotation(t, s.at(minutesOfADay).sends(1), "Account is locked")
}

func TestOnlyMessagesAboutOneIntegrationHaveAQuotation(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.set(0, 1, account.StateLimited, explained("No role")).sends(1)
	wantQuotation(t, s.at(10).set(0, 4, rejected, explained("Suspended until noon")).sends(1), "")

	for _, m := range s.at(20).set(0, 4, ok).sends(2) {
		want := ""
		if m.Name != "" {
			want = "No role"
		}
		wantQuotation(t, []receiver.Message{m}, want)
	}
}
