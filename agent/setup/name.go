package setup

import (
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// chooseName returns the name for a new integration: the given one, or one after the pod and the first module, with a number if that is
// taken. The default never has the Oracle user, because metrics show names without a login, and a user's name is enough to lock it.
func chooseName(given, pod string, modules []oracle.Module, statuses []estate.Status) (string, error) {
	var taken []string
	for _, s := range statuses {
		taken = append(taken, s.Name)
	}

	name := given
	if given == "" {
		stem := podLabel(pod)
		if len(modules) > 0 {
			stem += "-" + importer.Slug(string(modules[0]))
		}
		name = freeName(stem, taken)
	}

	switch {
	case !engine.ValidName(name) || len(name) > account.MaxNameLength:
		return "", fmt.Errorf(`--name must consist of at most %d letters, digits, "_", "-" and "."`, account.MaxNameLength)
	case isTaken(name, taken):
		return "", fmt.Errorf("the integration %s exists, and has another user or pod: choose another name with --name", name)
	}
	return name, nil
}

// podLabel returns the first label of the pod's host, such as abcd.
func podLabel(pod string) string {
	label, _, _ := strings.Cut(hostOf(pod), ".")
	return importer.Slug(label)
}

// freeName returns stem, with a number if that is taken.
func freeName(stem string, taken []string) string {
	name := stem
	for n := 2; isTaken(name, taken); n++ {
		name = fmt.Sprintf("%s-%d", stem, n)
	}
	return name
}

func isTaken(name string, taken []string) bool {
	return slices.ContainsFunc(taken, func(other string) bool { return strings.EqualFold(other, name) })
}
