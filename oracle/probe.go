package oracle

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"
	"unicode"

	"vault-plugin-secrets-oracle-financials/internal/evidence"
)

// resourcesPath is the base path of the Financials REST resources on every pod (Financials REST guide, Quick Start).
const resourcesPath = "/fscmRestApi/resources/"

// documentedVersion is the version segment of every documented Financials path in Oracle's releases 20C to 26D.
const documentedVersion = "11.13.18.05/"

// maxProbeLength limits a configured probe, the path and query that a check reads for a module. Built-in probes are under 100 characters.
const maxProbeLength = 1024

// maxProbeDecodings limits the layers of percent-encoding in a probe URL. One layer is normal, as for a space in a query. Two layers
// occur behind proxies. More layers suggest an attempt to hide something.
const maxProbeDecodings = 2

// A ModuleProbes lists the REST resources that a check may read for a module. The check uses the first resource that exists on the pod.
type ModuleProbes struct {
	Module     Module
	Candidates []string // path and query under /fscmRestApi/resources/
	// OnlyProvesLogin means that access to the module does not matter. A survey then has no finding for it, unless the login stays unproved.
	OnlyProvesLogin bool
}

// ProbesFor returns the resources that a check tries for a module. If own, a probe that an operator configured, is not empty, it is the
// only one. Otherwise they are the resources that Oracle documents, then names that integrators commonly use although most pods lack them,
// and then the requests with which connectors' set-up guides test a login.
func ProbesFor(m Module, own string) ModuleProbes {
	if own != "" {
		return ModuleProbes{Module: m, Candidates: []string{own}}
	}
	return ModuleProbes{Module: m, Candidates: append(documentedProbes(m), connectorGuideProbes(m)...)}
}

// documentedProbes returns the built-in queries for a module. Each reads one complete row (up to maxResponseBytes bytes). The queries avoid the
// "fields" parameter, which would shorten the row: one pod answered it with 500, and so appeared unreachable although the login worked.
func documentedProbes(m Module) []string {
	var resources []string
	switch m {
	case GeneralLedger:
		resources = []string{
			"ledgersLOV?onlyData=true&limit=1",
			"chartOfAccountsLOV?onlyData=true&limit=1",
			"chartOfAccounts?onlyData=true&limit=1",
			"ledgerBalances?onlyData=true&limit=1",
		}
	case Payables:
		resources = []string{
			"invoices?onlyData=true&limit=1",
			"payablesPayments?onlyData=true&limit=1",
			"suppliers?onlyData=true&limit=1",
		}
	case Receivables:
		resources = []string{
			"receivablesInvoices?onlyData=true&limit=1",
			"standardReceipts?onlyData=true&limit=1",
			"customers?onlyData=true&limit=1",
		}
	case FixedAssets:
		resources = []string{"fixedAssetBooksLOV?onlyData=true&limit=1"}
	case CashManagement:
		resources = []string{
			"cashBankAccounts?onlyData=true&limit=1",
			"cashBanks?onlyData=true&limit=1",
		}
	case ProjectAccounting:
		resources = []string{"projects?onlyData=true&limit=1"}
	}

	for i, resource := range resources {
		resources[i] = documentedVersion + resource
	}
	return resources
}

// connectorGuideProbes returns the queries with which the set-up guides of connectors test a module. A gateway in front of the pod may
// allow only these exact queries.
func connectorGuideProbes(m Module) []string {
	return map[Module][]string{
		GeneralLedger: {"latest/chartOfAccounts?limit=1", "latest/ledgerBalances?limit=1"},
		Payables:      {"latest/suppliers?limit=1"},
		Receivables:   {"latest/customers?limit=1"},
	}[m]
}

// ProbePath returns the path that a probe requests, without its query.
func ProbePath(probe string) string {
	resource, _, _ := strings.Cut(probe, "?")
	return resourcesPath + resource
}

// MayBePublic reports whether a pod may serve a probe without a login. Examples are the list of API versions and the /describe path of a
// resource.
func MayBePublic(probe string) bool {
	needsLogin := func(decoded string) bool { return !evidence.MayBePublic(path.Clean(decoded)) }
	return !everyDecoding(ProbePath(probe), needsLogin)
}

var describeAction = regexp.MustCompile(`(?i)^([^/?]+/[^/?]+)/describe\b`)

// AuthenticatedProbeFor returns a probe that needs a login, to use in place of one that a pod may serve without. If public is the /describe
// path of a collection, the result reads that collection, and described is true. Otherwise the result reads the ledgers.
func AuthenticatedProbeFor(public string) (probe string, described bool) {
	if match := describeAction.FindStringSubmatch(public); match != nil {
		return match[1] + "?limit=1", true
	}
	return "latest/ledgersLOV?limit=1", false
}

// ResourceName returns the REST resource that a probe reads, without its version and query.
func ResourceName(probe string) string {
	resource, _, _ := strings.Cut(probe, "?")
	if _, name, versioned := strings.Cut(resource, "/"); versioned {
		return name
	}
	return resource
}

// Privilege returns the code of the privilege that opens a module's main resource, or "" for any other resource. The sources are in
// docs/oracle-administrator.md.
func Privilege(resource string) string {
	return map[string]string{
		"ledgersLOV":          "FUN_GET_ENTERPRISE_STRUCTURES_REST_SERVICE_PRIV",
		"invoices":            "AP_INV_CREATE_WEB_SERVICE_PRIV",
		"receivablesInvoices": "AR_CREATE_RECEIVABLES_INVOICE_PRIV",
		"fixedAssetBooksLOV":  "FA_VIEW_FIXED_ASSET_BOOKS_PRIV",
		"cashBankAccounts":    "CE_MANAGE_BANK_ACCOUNT_PRIV",
		"projects":            "PJF_VIEW_PROJECT_SERVICE_PRIV",
	}[resource]
}

// errProbe states the rule for probes without quoting the invalid value.
var errProbe = errors.New("a probe must be a path and query below " + resourcesPath +
	", such as latest/ledgersLOV?limit=1, without https:// and the host, and without //, @, .. or \\ in any encoding")

// basePath matches resourcesPath at the beginning of a probe.
var basePath = regexp.MustCompile(`^(/?fscmRestApi/resources/)+`)

// ParseProbe validates a probe, the path and query that an operator configures for a module's check. It returns the part below
// /fscmRestApi/resources/, with which the text may begin.
//
// An accepted probe cannot leave /fscmRestApi/resources/ on the pod, which matters because the request carries the password.
func ParseProbe(text string) (string, error) {
	text = basePath.ReplaceAllString(strings.TrimSpace(text), "")
	if len(text) > maxProbeLength {
		return "", fmt.Errorf("a probe has at most %d characters: shorten its query", maxProbeLength)
	}
	if !isVisibleASCII(text) || !everyDecoding(resourcesPath+text, isSafeProbe) {
		return "", errProbe
	}

	// Some servers normalize full-width or overlong characters to a dot or slash, so only the query may contain non-ASCII.
	if folder, _, _ := strings.Cut(text, "?"); !everyDecoding(folder, isASCII) {
		return "", errProbe
	}

	parsed, err := url.Parse(resourcesPath + text)
	if err != nil || parsed.Host != "" || parsed.Fragment != "" || !strings.HasPrefix(path.Clean(parsed.Path), resourcesPath) {
		return "", errProbe
	}
	return text, nil
}

// everyDecoding reports whether good returns true for text and for each repeated percent-decoding of text.
func everyDecoding(text string, good func(string) bool) bool {
	for range maxProbeDecodings + 1 {
		decoded, err := url.PathUnescape(text)
		if err != nil || !good(text) {
			return false
		}
		if decoded == text {
			return true
		}
		text = decoded
	}

	return false
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

// isSafeProbe reports whether text is free of sequences that could change the host or escape the base path.
func isSafeProbe(text string) bool {
	for _, banned := range []string{"//", "..", "\\", "@", "#"} {
		if strings.Contains(text, banned) {
			return false
		}
	}
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == 0x7f })
}

// isVisibleASCII reports whether text is printable ASCII without spaces, as a request line requires.
func isVisibleASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r >= 0x7f })
}
