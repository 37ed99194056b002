package importer

import (
	"context"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// AllowedHosts returns the allowed_hosts of a mount, or nil if they cannot be read.
func AllowedHosts(ctx context.Context, e Engine, mount string) []string {
	var config struct {
		Hosts []string `json:"allowed_hosts"`
	}
	if e.Read(ctx, mount, "config", nil, &config) != nil {
		return nil
	}
	return config.Hosts
}

// An addressLikelihood says whether a column or key can hold the address of the site that a login belongs to.
type addressLikelihood int

const (
	addressRuledOut        addressLikelihood = iota // a note, or the address of something else, such as a runbook
	addressPossible                                 // the label says nothing, so the value must be an address and nothing else
	addressLikely                                   // the label mentions an address, as in DB_HOST
	addressCertain                                  // the label means the login's address, as in URL
	addressCertainInExport                          // a password manager's address column, in which even a single word is a host
)

var (
	wordStart    = regexp.MustCompile(`(\p{Ll})(\p{Lu})|[^\pL]+`)
	addressLabel = regexp.MustCompile(`^((login|server|base|site|web)?ur[il]s?|website|(web|targetsystem)?address)$`)
	addressWord  = regexp.MustCompile(`(ur[il]s?|host|hostname|server|site|seite|add?ress?e?s?|endpoint)\b|` +
		`\b(link|pod|domain|fqdn|ip|portal|web|system|target|instance|dsn|jdbc|connection)\b`)
	remarkWord = regexp.MustCompile(`\b(note|notiz|comment|komment|remar[kq]|bemerk|descri|beschreib|document|dokument|instruction)|` +
		`\b(desc|memo|info|detail|extra|field|doc|wiki|confluence|runbook|manual|guide|help|support|ticket|jira|issue|change|request|` +
		`reference|see|owner|contact|team|used|consumer|client|caller|monitoring|proxy|callback|webhook|redirect|idcs|identity|idp|sso|` +
		`token|issuer|audience|scope|icon|t?otp|otpauth|folder|group|grouping|collection|tag|safe)s?\b`)

	hostName = regexp.MustCompile(`^([\pL\d_-]+\.)+\pL{2,}$`)
	// webHost matches host names that cannot be mistaken for a name such as gl.prod, anna.li or setup.py.
	webHost = regexp.MustCompile(`^www\.|\.(com|net|org|gov|edu|io|bank|cloud|example|invalid|local|internal|eu|de|fr|nl|ch|uk|jp|au|br)$`)
)

// splitLabelWords returns a label as lower-case words that are separated by spaces, so that dbHost and DB_HOST both become "db host".
func splitLabelWords(label string) string {
	return strings.ToLower(wordStart.ReplaceAllString(label, "$1 $2"))
}

// addressLikelihoodOf returns the role of a column or key. The field is the one that is read from it, or "" if it is ignored.
func addressLikelihoodOf(label, field string) addressLikelihood {
	switch {
	case !slices.Contains([]string{"", fieldName, fieldOwner, fieldDescription}, field):
		return addressRuledOut
	case addressLabel.MatchString(foldLabel(label)):
		return addressCertain
	case remarkWord.MatchString(splitLabelWords(label)):
		return addressRuledOut
	case addressWord.MatchString(splitLabelWords(label)):
		return addressLikely
	case field == fieldOwner, field == fieldDescription:
		return addressRuledOut
	}

	return addressPossible
}

// A site is an address in a cell.
type site struct {
	text       string
	host, port string // the port is empty unless the address has one
}

// parseSite parses an address with or without a scheme. It returns false for a mail address, and for text that is no address in a cell
// of the given role.
func parseSite(text string, r addressLikelihood) (site, bool) {
	isJDBC := strings.HasPrefix(text, "jdbc:")
	_, authority, hasScheme := strings.Cut(text, "://")
	if !hasScheme {
		authority = text
	}
	if end := strings.IndexAny(authority, `/?#\`); end >= 0 {
		authority = authority[:end]
	}

	// In a URL, a login may precede the host. Other text with an @ is a mail address.
	if at := strings.LastIndex(authority, "@"); at >= 0 {
		if !hasScheme && !isJDBC {
			return site{}, false
		}
		authority = authority[at+1:]
	}

	u := url.URL{Host: strings.ToLower(authority)}
	s := site{text: text, host: strings.TrimSuffix(u.Hostname(), "."), port: u.Port()}

	// The less the cell's label says, the more the text has to look like an address.
	switch {
	case strings.HasPrefix(text, "otpauth:"):
		return s, false
	case isJDBC:
		return s, true
	case hasScheme, r == addressCertainInExport:
		return s, foldLabel(s.host) != ""
	case r == addressPossible:
		return s, hostName.MatchString(s.host) && webHost.MatchString(s.host)
	}

	isWordWithPort := s.port != "" && hostName.MatchString(s.host+".com") // such as db01:1521; hostName needs a suffix
	return s, hostName.MatchString(s.host) || net.ParseIP(s.host) != nil || isWordWithPort
}

// findSites returns the addresses in a cell. Bitwarden and 1Password put several into one.
func findSites(text string, r addressLikelihood) (found []site) {
	if r == addressRuledOut {
		return nil
	}

	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(`,;| "<>()`, r) || isInvisible(r) }) {
		if s, ok := parseSite(word, r); ok {
			found = append(found, s)
		} else if r == addressPossible && len(found) == 0 { // a sentence that mentions an address
			return nil
		}
	}
	return found
}

// matchesURL reports whether s is the pod at serverURL. An address without a port matches any port.
func (s site) matchesURL(serverURL string) bool {
	pod, ok := parseSite(serverURL, addressCertain)
	return ok && s.host == pod.host && (s.port == "" || s.port == pod.port || (s.port == "443" && pod.port == ""))
}

// resemblesPod reports whether s has the host name of a Fusion pod. A pod's sign-in page has a similar one.
func (s site) resemblesPod() bool {
	return strings.HasSuffix(s.host, ".oraclecloud.com") && strings.Contains(s.host, ".fa.") && !strings.HasPrefix(s.host, "login-")
}

// defaultURL returns the pod of --set server_url, or "".
func (o Options) defaultURL() string {
	address, _ := parseURL(trim(o.Set[fieldURL])) // validate has reported any error
	return address
}

// isOtherSite reports whether s is neither the host of --set server_url nor recognizable as a pod.
func (o Options) isOtherSite(s site) bool {
	return !site{host: s.host}.matchesURL(o.defaultURL()) && !s.resemblesPod()
}

// chooseAddress returns the pod among the addresses of a server_url cell. It prefers the pod of --set, and then a host that the mount
// allows. The ambiguous result is true if another allowed host was as good as the chosen one.
func (o Options) chooseAddress(c cell) (address string, ambiguous bool) {
	found := findSites(c.text, max(c.addressLikelihood, addressCertain)) // a cell that is read as server_url holds addresses, whatever its label
	pod := o.defaultURL()
	switch {
	case len(found) == 0, len(found) == 1 && c.addressLikelihood != addressCertainInExport:
		return c.text, false
	case slices.ContainsFunc(found, func(s site) bool { return s.matchesURL(pod) }):
		return pod, false
	}

	isAllowed := func(s site) bool {
		return o.AllowedHosts == nil || oracle.HostAllowed(o.AllowedHosts, "https://"+s.hostPort())
	}
	isValid := func(s site) bool {
		_, err := parseURL(s.text)
		return err == nil
	}

	// Each preference narrows the choice, unless no address meets it.
	for _, better := range []func(site) bool{isAllowed, isValid, site.resemblesPod} {
		if slices.ContainsFunc(found, better) {
			found = slices.DeleteFunc(found, func(s site) bool { return !better(s) })
		}
	}

	first := found[0]
	isOtherHost := func(s site) bool { return !s.matchesURL("https://" + first.hostPort()) }
	return first.text, isAllowed(first) && slices.ContainsFunc(found, isOtherHost)
}

func (s site) hostPort() string { return strings.TrimSuffix(net.JoinHostPort(s.host, s.port), ":") }

// checkSite returns an error if the record says that its login belongs to another site than the pod at serverURL. It also reports whether
// a cell names that pod. If one does, only a column that means the login's address can contradict it.
func (r record) checkSite(serverURL string) (namesPod bool, err error) {
	namesPod = hasText(r.fields[fieldURL].text)
	var other cell
	for _, c := range r.otherAddressCells {
		found := findSites(c.text, c.addressLikelihood)
		if slices.ContainsFunc(found, func(s site) bool { return s.matchesURL(serverURL) }) {
			namesPod = true
		} else if len(found) > 0 && c.addressLikelihood > other.addressLikelihood {
			other = c
		}
	}

	if other.addressLikelihood == addressRuledOut || (namesPod && other.addressLikelihood < addressCertain) {
		return namesPod, nil
	}
	return namesPod, otherSiteError(other.where)
}

func otherSiteError(where string) error {
	return skipf("%s has the address of another site, so the password was not sent: if this is a user of the pod, "+
		"correct or remove that address", where)
}

// skipOtherSites protects the logins of a password manager that --set server_url does not describe. If the export has logins of other
// sites, a login without an address may belong to any site. And a mount that allows every host would send each login to its own site.
func (o Options) skipOtherSites(users []User) {
	isOther := func(u User) bool { return u.otherSite || u.addressUnrecognized }
	if o.defaultURL() == "" || !slices.ContainsFunc(users, isOther) {
		return
	}

	for i := range users {
		switch u := &users[i]; {
		case u.otherSite, u.values == nil:
		case !u.hasAddress:
			u.otherSite = true
			u.Err = skipf("has no address, and the export has logins of other sites, so the password was not sent: " +
				"if this is a user of the pod, fill in its address")
		case u.addressUnrecognized && slices.Contains(o.AllowedHosts, "*"):
			u.otherSite = true
			u.Err = otherSiteError(u.locationsByField[fieldURL])
		}
	}
}
