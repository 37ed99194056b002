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
	isTaken := func(name string) bool {
		return slices.ContainsFunc(statuses, func(s estate.Status) bool { return strings.EqualFold(s.Name, name) })
	}

	name := given
	if given == "" {
		stem, _, _ := strings.Cut(hostOf(pod), ".")
		if len(modules) > 0 {
			stem += "-" + string(modules[0])
		}

		name = importer.Slug(stem)
		for n := 2; isTaken(name); n++ {
			name = fmt.Sprintf("%s-%d", importer.Slug(stem), n)
		}
	}

	switch {
	case !engine.ValidName(name) || len(name) > account.MaxNameLength:
		return "", fmt.Errorf(`--name must consist of at most %d letters, digits, "_", "-" and "."`, account.MaxNameLength)
	case isTaken(name):
		return "", fmt.Errorf("the integration %s exists, and has another user or pod: choose another name with --name", name)
	}
	return name, nil
}
