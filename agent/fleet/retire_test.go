package fleet

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func TestRetireQuestionNamesBrieflyWatchedIntegrations(t *testing.T) {
	t.Parallel()
	now := time.Now()
	watched := func(name string, days time.Duration) estate.Status {
		usage := estate.PasswordUsage{TokensReadSince: new(now.Add(-days * account.Day)), LastTokenRead: &now}
		return estate.Status{Name: name, Access: account.AccessBoth, Usage: usage}
	}
	if question := RetireQuestion([]estate.Status{watched("old", 36), watched("new", 34)}, now); !strings.HasPrefix(question, "Warning for new:") {
		t.Errorf("question = %q, want a warning for new alone", question)
	}
	if question := RetireQuestion([]estate.Status{watched("old", 36)}, now); strings.Contains(question, "Warning") {
		t.Errorf("question = %q, want no warning", question)
	}
}
