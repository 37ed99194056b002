package mounttest

import (
	"fmt"
	"slices"
)

// CompareRefusal returns an error unless a status and a read of creds/ with watch agree on whether the password is refused. creds/ also
// says refused for a problem that a directory shows, and for an unverified password that could lock the account.
func CompareRefusal(status, creds map[string]any) error {
	reason, _ := status["reason"].(string)
	refused, _ := status["password_refused"].(bool)
	shownByDirectory := []string{"account_locked", "inactive", "password_must_change", "password_expired"}

	hidesDirectory := reason == "rotation_unresolved" || reason == "password_trouble"
	agree := true
	switch creds["password_state"] {
	case "usable", "verified":
		agree = !refused
	case "refused":
		untested := status["held"] == true && status["last_success_time"] == nil
		explained := refused || slices.Contains(shownByDirectory, reason) || hidesDirectory || untested
		agree = explained && (status["severity"] == "critical" || status["token"] != nil)
	}

	if agree {
		return nil
	}
	return fmt.Errorf("creds/ says %v, but status/ says %s (%v) with password_refused=%t",
		creds["password_state"], reason, status["severity"], refused)
}
