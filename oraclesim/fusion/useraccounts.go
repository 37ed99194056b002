package fusion

import (
	"crypto/rand"
	"net/http"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// Media types of actions (Oracle REST guides, Media Types).
const (
	typeAction       = "application/vnd.oracle.adf.action+json"
	typeActionResult = "application/vnd.oracle.adf.actionresult+json"
)

// userAccounts serves the REST resource /hcmRestApi/resources/{version}/userAccounts. The simulator requires the same privilege as
// for SCIM, whereas a real pod requires PER_REST_SERVICE_ACCESS_USER_ACCOUNTS_PRIV.
type userAccounts struct {
	users    *users.Users
	caller   string
	switches switches.Switches
}

func (u *userAccounts) serve(w http.ResponseWriter, r *http.Request, t target) {
	switch {
	case !u.users.IsIdentityAdmin(u.caller):
		wire.Forbidden(w, r, u.switches, wire.ForbiddenText)
	case len(t.below) == 0 && isRead(r):
		u.list(w, r, t)
	case len(t.below) == 1 && isRead(r):
		u.read(w, r, t)
	case len(t.below) == 1 && r.Method == http.MethodPatch:
		u.patch(w, r, t)
	case len(t.below) == 3 && t.below[1] == "action" && r.Method == http.MethodPost:
		u.act(w, r, t.below[0], t.below[2])
	case len(t.below) > 1:
		wire.NotFound(w)
	default:
		wire.MethodNotAllowed(w, r, u.switches, "GET, HEAD, PATCH")
	}
}

// item returns the JSON form of a user (HCM REST guide, Update a user account).
func (u *userAccounts) item(a *users.Account, self string) map[string]any {
	return map[string]any{
		"UserId":                   firstKey + a.Number,
		"Username":                 a.Name,
		"SuspendedFlag":            a.Disabled,
		"PersonId":                 nil,
		"PersonNumber":             nil,
		"CredentialsEmailSentFlag": false,
		"GUID":                     a.ID,
		"links":                    []link{{Rel: "self", Href: self + "/" + a.ID, Name: "userAccounts", Kind: "item"}},
	}
}

// list serves the collection. It supports the query q=Username=NAME, with or without quotes.
func (u *userAccounts) list(w http.ResponseWriter, r *http.Request, t target) {
	q := queryOf(r).Get("q")
	attribute, value, _ := strings.Cut(q, "=")
	if q != "" && !strings.EqualFold(strings.TrimSpace(attribute), "Username") {
		wire.BadRequest("The simulator queries userAccounts by Username only.").Write(w, r, u.switches)
		return
	}

	value = strings.Trim(strings.TrimSpace(value), `'"`)
	self := "https://" + r.Host + t.self
	items := make([]map[string]any, 0)
	wanted := scim.Filter{}
	if q != "" {
		wanted = scim.ByName(value)
	}

	u.users.Visit(wanted, users.FusionID, func(a *users.Account, _ time.Time) { items = append(items, u.item(a, self)) })
	wire.Answer(w, r, u.switches, wire.TypeCollection, collection[map[string]any]{
		Items: items,
		Count: len(items),
		Limit: u.switches.PageLimit,
		Links: []link{{Rel: "self", Href: self, Name: "userAccounts", Kind: "collection"}},
	})
}

// withAccount calls change on the account with the given GUID and responds with the result, or with 404 if there is no such account.
func (u *userAccounts) withAccount(w http.ResponseWriter, r *http.Request, guid, native string, change func(*users.Account, time.Time) (any, *wire.Problem)) {
	var result any
	var bad *wire.Problem
	found := u.users.Visit(scim.ByID(guid), users.FusionID, func(a *users.Account, now time.Time) { result, bad = change(a, now) })
	if !found {
		wire.NotFound(w)
		return
	}
	if bad != nil {
		bad.Write(w, r, u.switches)
		return
	}

	wire.Answer(w, r, u.switches, native, result)
}

func (u *userAccounts) read(w http.ResponseWriter, r *http.Request, t target) {
	u.withAccount(w, r, t.below[0], wire.TypeItem, func(a *users.Account, _ time.Time) (any, *wire.Problem) {
		return u.item(a, "https://"+r.Host+t.self), nil
	})
}

func (u *userAccounts) patch(w http.ResponseWriter, r *http.Request, t target) {
	var body struct {
		SuspendedFlag *lenientBool
	}
	if err := wire.DecodeJSON(r, &body); err != nil || body.SuspendedFlag == nil {
		wire.BadRequest("The simulator changes SuspendedFlag only.").Write(w, r, u.switches)
		return
	}

	u.withAccount(w, r, t.below[0], wire.TypeItem, func(a *users.Account, now time.Time) (any, *wire.Problem) {
		a.SetActive(!bool(*body.SuspendedFlag), now, u.switches)
		return u.item(a, "https://"+r.Host+t.self), nil
	})
}

// act serves the actions resetPassword and updatePassword. No real updatePassword request has been observed, so its body is assumed
// to be {"password": "…"}.
func (u *userAccounts) act(w http.ResponseWriter, r *http.Request, guid, action string) {
	var body struct {
		Password string `json:"password"`
	}
	if err := wire.DecodeJSON(r, &body); err != nil || !strings.HasPrefix(r.Header.Get("Content-Type"), typeAction) {
		wire.Problem{
			Status: http.StatusUnsupportedMediaType,
			Detail: "An action takes a JSON object of the type " + typeAction + ".",
		}.Write(w, r, u.switches)
		return
	}

	switch action {
	case "resetPassword":
		u.withAccount(w, r, guid, typeActionResult, func(a *users.Account, now time.Time) (any, *wire.Problem) {
			a.ReplacePassword(rand.Text(), users.ByReset+u.caller, now)
			return map[string]any{"result": "SUCCESS"}, nil
		})
	case "updatePassword":
		u.withAccount(w, r, guid, typeActionResult, func(a *users.Account, now time.Time) (any, *wire.Problem) {
			by := users.ByCaller("user_accounts:", u.caller, a)
			if err := a.SetByDirectory(body.Password, by, now, u.switches); err != nil {
				return nil, &wire.Problem{Status: http.StatusBadRequest, Detail: u.switches.ScimRefusalText}
			}
			return map[string]any{"result": "SUCCESS"}, nil
		})
	default:
		wire.Problem{Status: http.StatusNotFound, Detail: "There is no action " + strconv.Quote(action) + "."}.Write(w, r, u.switches)
	}
}
