package receiver_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestSlacksReasonIsQuotedWithItsAdvice(t *testing.T) {
	t.Parallel()
	for reason, test := range map[string]struct {
		status int
		advice string
	}{
		"channel_is_archived": {http.StatusGone, "unarchive"},
		"action_prohibited":   {http.StatusForbidden, "administrator"},
		"invalid_payload":     {http.StatusBadRequest, "fault of the agent"},
		"no_service":          {http.StatusNotFound, "new incoming webhook"},
		"rollup_error":        {http.StatusInternalServerError, "tries again"},
	} {
		to := withHandler(t, config.ReceiverSlack, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			w.WriteHeader(test.status)
			_, _ = io.WriteString(w, reason+"\n")
		}))

		err := to.Send(t.Context(), locked())

		if err == nil || !strings.Contains(err.Error(), reason) || !strings.Contains(err.Error(), test.advice) {
			t.Errorf("got %v, want an error with %q and %q", err, reason, test.advice)
		}
	}
}
