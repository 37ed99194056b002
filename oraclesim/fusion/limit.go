package fusion

import (
	"net/http"

	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// maintenanceLocation is the target of MaintenanceRedirect. The host name is reserved and never resolves.
const maintenanceLocation = "https://maintenance.example.invalid/"

// firewallText is the reported body of a request that Oracle's firewall blocks. The number varies.
const firewallText = "W4S-101: Blocked by WAF4SaaS"

// throttles counts a request and reports whether it exceeds the rate limit.
func (a *API) throttles(s switches.Switches) bool {
	all, inSecond := a.counter.Add(a.users.Now)
	return (s.RateLimit > 0 && inSecond > s.RateLimit) || (s.RateLimitEvery > 0 && all%s.RateLimitEvery == 0)
}

// rejectEarly rejects a request because of the firewall, maintenance, the rate limit or location-based access.
// It reports whether it did so.
func (a *API) rejectEarly(w http.ResponseWriter, r *http.Request, s switches.Switches) bool {
	switch {
	case s.Firewall == switches.FirewallText:
		wire.WriteForm(w, switches.BodyPlain, http.StatusForbidden, firewallText)
	case s.Firewall == switches.FirewallHTML:
		wire.WriteBody(w, http.StatusForbidden, wire.TypeHTML, "<html><body>"+firewallText+"</body></html>\n")
	case s.Maintenance != switches.MaintenanceOff:
		answerMaintenance(w, s)
	case a.throttles(s):
		wire.RetryAfter(w, s)
		wire.WriteForm(w, switches.BodyPlain, http.StatusTooManyRequests, "Too Many Requests")
	case s.LocationAccess != switches.LocationOff:
		if s.LocationAccessCountsLogin {
			a.users.Login(r)
		}
		if s.LocationAccess == switches.LocationForbidden {
			wire.Forbidden(w, r, s, "Access is not allowed from this location.")
			return true
		}
		wire.Unauthorized(w)
	default:
		return false
	}

	return true
}

func answerMaintenance(w http.ResponseWriter, s switches.Switches) {
	switch s.Maintenance {
	case switches.MaintenanceUnavailable:
		wire.RetryAfter(w, s)
		wire.WriteBody(w, http.StatusServiceUnavailable, wire.TypeHTML, wire.MaintenancePage)
	case switches.MaintenanceRedirect:
		w.Header().Set("Location", maintenanceLocation)
		wire.WriteBody(w, http.StatusFound, wire.TypeHTML, wire.MaintenancePage)
	default: // MaintenancePage; the caller excludes MaintenanceOff
		wire.WriteBody(w, http.StatusOK, wire.TypeHTML, wire.MaintenancePage)
	}
}
