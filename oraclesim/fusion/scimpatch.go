package fusion

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// userPatch is the body of PATCH Users/{id}: a partial resource, not a list of operations (Oracle Applications REST
// guide, Reset User Password and Disable a User).
type userPatch struct {
	Schemas  []string     `json:"schemas"`
	Password *string      `json:"password"`
	Active   *lenientBool `json:"active"`
}

// lenientBool is a boolean that also accepts the JSON strings "true" and "false", which one published client sends.
type lenientBool bool

func (f *lenientBool) UnmarshalJSON(data []byte) error {
	b, err := strconv.ParseBool(strings.Trim(string(data), `"`))
	*f = lenientBool(b)
	return err
}

// parsePatch parses the request body strictly, so that a client's mistakes are noticed. Errors never quote a value.
func parsePatch(r *http.Request) (userPatch, error) {
	var patch userPatch
	var fields map[string]json.RawMessage
	if err := wire.DecodeJSON(r, &patch, &fields); err != nil {
		return userPatch{}, err
	}
	if !slices.Contains(patch.Schemas, fusionUserSchema) {
		return userPatch{}, errors.New("schemas must hold " + fusionUserSchema)
	}
	if _, ok := fields["Operations"]; ok {
		return userPatch{}, errors.New("the body must be a partial resource, not a list of operations")
	}
	if patch.Password == nil && patch.Active == nil {
		return userPatch{}, errors.New("the simulator changes password and active only")
	}

	return patch, nil
}

func (s *scimAPI) patch(w http.ResponseWriter, r *http.Request, id string, admin bool) {
	patch, err := parsePatch(r)
	if err != nil {
		s.fail(w, http.StatusBadRequest, "Invalid request: "+err.Error())
		return
	}

	status, refusal := s.apply(id, patch, admin)
	if refusal != "" {
		s.fail(w, status, refusal)
		return
	}
	s.read(w, r, id, admin)
}

// apply changes the user atomically.
func (s *scimAPI) apply(id string, patch userPatch, admin bool) (status int, refusal string) {
	status = http.StatusNotFound
	refusal = "User " + strconv.Quote(id) + " not found"
	s.users.Visit(scim.ByID(id), users.FusionID, func(a *users.Account, now time.Time) {
		if s.mayRead(a, admin) {
			status, refusal = s.applyTo(a, patch, admin, now)
		}
	})
	return status, refusal
}

func (s *scimAPI) applyTo(a *users.Account, patch userPatch, admin bool, now time.Time) (status int, refusal string) {
	if patch.Active != nil && !admin {
		return http.StatusForbidden, wire.ForbiddenText
	}

	if patch.Password != nil {
		if err := s.setPassword(a, *patch.Password, now); err != nil {
			return http.StatusBadRequest, s.switches.ScimRefusalText
		}
	}

	if patch.Active != nil {
		a.SetActive(bool(*patch.Active), now, s.switches)
	}
	return http.StatusOK, ""
}

func (s *scimAPI) setPassword(a *users.Account, password string, now time.Time) error {
	if s.switches.ScimPasswordIgnored {
		return a.Allows(password, now, s.switches)
	}
	return a.SetByDirectory(password, users.ByCaller("scim:", s.caller, a), now, s.switches)
}
