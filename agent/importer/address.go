package importer

import (
	"context"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/input"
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

// A urlColumnLikelihood says how likely a column or key is, judging by its label, to hold the address of the site that a login belongs to.
type urlColumnLikelihood int

const (
	addressRuledOut        urlColumnLikelihood = iota // the label is that of a note, of another field, or of an unrelated link
	addressPossible                                   // the label gives no hint, so an address counts only at the start of the value
	addressLikely                                     // the label mentions an address, as in DB_HOST
	addressCertain                                    // the label means the login's address, as in URL
	addressCertainInExport                            // a password manager's address column, in which even a single word is a host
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

// urlColumnLikelihoodOf returns how likely the column or key with the given label is to hold the login's address. The field argument is the
// field that is read from that column or key, or "" if there is none.
func urlColumnLikelihoodOf(label, field string) urlColumnLikelihood {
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

// A siteAddress is an address in a cell.
type siteAddress struct {
	text       string
	host, port string // the port is empty unless the address has one
}

// parseSiteAddress parses an address with or without a scheme. It returns false for a mail address, and for text that does not look enough like an
// address for a cell with the given likelihood.
func parseSiteAddress(text string, likelihood urlColumnLikelihood) (siteAddress, bool) {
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
			return siteAddress{}, false
		}
		authority = authority[at+1:]
	}

	u := url.URL{Host: strings.ToLower(authority)}
	s := siteAddress{text: text, host: strings.TrimSuffix(u.Hostname(), "."), port: u.Port()}

	// The less likely the cell is to hold an address, the more the text has to look like one.
	switch {
	case strings.HasPrefix(text, "otpauth:"):
		return s, false
	case isJDBC:
		return s, true
	case hasScheme, likelihood == addressCertainInExport:
		return s, foldLabel(s.host) != ""
	case likelihood == addressPossible:
		return s, hostName.MatchString(s.host) && webHost.MatchString(s.host)
	}

	isWordWithPort := s.port != "" && hostName.MatchString(s.host+".com") // such as db01:1521; hostName needs a suffix
	return s, hostName.MatchString(s.host) || net.ParseIP(s.host) != nil || isWordWithPort
}

// findSites returns the addresses in a cell. Bitwarden and 1Password put several into one.
func findSites(text string, likelihood urlColumnLikelihood) (found []siteAddress) {
	if likelihood == addressRuledOut {
		return nil
	}

	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(`,;| "<>()`, r) || input.IsInvisible(r) }) {
		if s, ok := parseSiteAddress(word, likelihood); ok {
			found = append(found, s)
		} else if likelihood == addressPossible && len(found) == 0 { // the cell is prose, so ignore any address later in it
			return nil
		}
	}
	return found
}

// matchesURL reports whether s is the pod at serverURL. An address without a port matches any port.
func (s siteAddress) matchesURL(serverURL string) bool {
	pod, ok := parseSiteAddress(serverURL, addressCertain)
	return ok && s.host == pod.host && (s.port == "" || s.port == pod.port || (s.port == "443" && pod.port == ""))
}

// resemblesPod reports whether s has the host name of a Fusion pod. It excludes the similar host of a pod's sign-in page.
func (s siteAddress) resemblesPod() bool {
	return strings.HasSuffix(s.host, ".oraclecloud.com") && strings.Contains(s.host, ".fa.") && oracle.CheckNotSignIn(s.host) == nil
}

// defaultURL returns the pod's base URL from the flag --set server_url, or "" if that flag is not given.
func (o Options) defaultURL() string {
	address, _ := parsePodURL(trim(o.DefaultsByField[fieldURL])) // Options.validate has already rejected an invalid URL
	return address
}

// isOtherSite reports whether the host of s differs from the host given with --set server_url, and does not look like a Fusion pod either.
func (o Options) isOtherSite(s siteAddress) bool {
	return !siteAddress{host: s.host}.matchesURL(o.defaultURL()) && !s.resemblesPod()
}

// chooseAddress picks the pod's address from a server_url cell, which may hold several addresses. It prefers the pod given with --set
// server_url, and then a host that the mount allows. The ambiguous result is true if another allowed host was as good as the chosen one.
func (o Options) chooseAddress(c cell) (address string, ambiguous bool) {
	found := findSites(c.text, max(c.urlColumnLikelihood, addressCertain)) // a cell that is read as server_url holds addresses, whatever its label
	pod := o.defaultURL()
	switch {
	case len(found) == 0, len(found) == 1 && c.urlColumnLikelihood != addressCertainInExport:
		return c.text, false
	case slices.ContainsFunc(found, func(s siteAddress) bool { return s.matchesURL(pod) }):
		return pod, false
	}

	isAllowed := func(s siteAddress) bool {
		return o.AllowedHosts == nil || oracle.HostAllowed(o.AllowedHosts, "https://"+s.hostPort())
	}
	isValid := func(s siteAddress) bool {
		_, err := parsePodURL(s.text)
		return err == nil
	}

	// Apply the filters in order of priority, but skip a filter that would leave no address.
	for _, better := range []func(siteAddress) bool{isAllowed, isValid, siteAddress.resemblesPod} {
		if slices.ContainsFunc(found, better) {
			found = slices.DeleteFunc(found, func(s siteAddress) bool { return !better(s) })
		}
	}

	first := found[0]
	isOtherHost := func(s siteAddress) bool { return !s.matchesURL("https://" + first.hostPort()) }
	return first.text, isAllowed(first) && slices.ContainsFunc(found, isOtherHost)
}

func (s siteAddress) hostPort() string {
	return strings.TrimSuffix(net.JoinHostPort(s.host, s.port), ":")
}

// checkSite returns an error if a cell of the record has the address of a site other than the pod at serverURL. It also reports whether any
// cell names that pod. In that case, another site's address is an error only under a label that means the login's address, such as URL.
func (r record) checkSite(serverURL string) (namesPod bool, err error) {
	namesPod = hasText(r.fields[fieldURL].text)
	var other cell
	for _, c := range r.otherAddressCells {
		found := findSites(c.text, c.urlColumnLikelihood)
		if slices.ContainsFunc(found, func(s siteAddress) bool { return s.matchesURL(serverURL) }) {
			namesPod = true
		} else if len(found) > 0 && c.urlColumnLikelihood > other.urlColumnLikelihood {
			other = c
		}
	}

	if other.urlColumnLikelihood == addressRuledOut || (namesPod && other.urlColumnLikelihood < addressCertain) {
		return namesPod, nil
	}
	return namesPod, loginForOtherSiteError(other.columnOrKey)
}

func loginForOtherSiteError(where string) error {
	return skipf("%s has the address of another site, so the password was not sent: if this is a user of the pod, "+
		"correct or remove that address", where)
}

// skipPossibleNonPodLogins keeps the passwords of other sites in a password manager's export from being sent. It acts only if --set server_url is
// given and the export has logins of other sites. It then skips each login without an address, which may belong to any site. If the mount
// allows every host, it also skips each login whose address is not recognized as a pod, because the engine would send the password there.
func (o Options) skipPossibleNonPodLogins(users []User) {
	isOther := func(u User) bool { return u.forUnrelatedSite || u.addressMayNotBePod }
	if o.defaultURL() == "" || !slices.ContainsFunc(users, isOther) {
		return
	}

	for i := range users {
		switch u := &users[i]; {
		case u.forUnrelatedSite, u.valuesByField == nil:
		case !u.recordHasAddress:
			u.forUnrelatedSite = true
			u.Err = skipf("has no address, and the export has logins of other sites, so the password was not sent: " +
				"if this is a user of the pod, fill in its address")
		case u.addressMayNotBePod && slices.Contains(o.AllowedHosts, "*"):
			u.forUnrelatedSite = true
			u.Err = loginForOtherSiteError(u.locationsByField[fieldURL])
		}
	}
}
