package domain

import (
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// authCode returns the domain's error for a refused login. Unlike the pod's 401, it reveals the cause (OCI IAM, Authentication API
// error codes).
func authCode(reason users.Reason) (code, message string) {
	switch reason {
	case users.ReasonLocked, users.ReasonLockLag:
		return "AUTH-3002", "Your account is locked. Contact your system administrator."
	case users.ReasonDisabled:
		return "AUTH-3003", "Your account is deactivated. Contact your system administrator."
	case users.ReasonExpired:
		return "AUTH-3004", "Your password is expired."
	case users.ReasonMustChange:
		return "AUTH-3005", "You must change your password."
	case users.ReasonFederated:
		return "AUTH-3012", "A federated user can't perform local authentication."
	case users.ReasonWrongPassword, users.ReasonPasswordLoginsEnded, users.ReasonAccepted:
	}

	return "AUTH-3001", "You entered an incorrect username or password."
}

// authenticate serves the last step of Oracle's Authentication API, a password login. A refusal counts towards a lock. The previous
// step, which issues the requestState value, is not simulated, so any value is accepted.
func (a *API) authenticate(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Op          string `json:"op"`
		Credentials struct {
			Username string `json:"username"`
			Password string `json:"password"`
		} `json:"credentials"`
		RequestState string `json:"requestState"`
	}
	if r.Method != http.MethodPost || wire.DecodeJSON(r, &body) != nil || body.Op != "credSubmit" {
		failDomain(w, http.StatusBadRequest, "The simulator serves POST with the operation credSubmit only.", "")
		return
	}

	reason, known := a.domain.users.LoginAtDomain(body.Credentials.Username, body.Credentials.Password, r)
	if known && reason == users.ReasonAccepted {
		wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, map[string]string{"status": "success", "ecid": ecid()})
		return
	}

	code, message := authCode(reason)
	wire.WriteJSON(w, http.StatusUnauthorized, wire.TypeJSON, map[string]any{
		"status":       "failed",
		"ecid":         ecid(),
		"requestState": body.RequestState,
		"cause":        []map[string]string{{"message": message, "code": code}},
	})
}
