package oneshot

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Resolve converts arguments of the form NAME or MOUNT/NAME to IntegrationRefs, without duplicates. If several mounts are configured, a bare
// NAME must exist in exactly one mount. A name that does not exist stands for the integration that differs only in letter case, if there
// is exactly one and the caller may read the report.
func Resolve(ctx context.Context, e Engine, mounts, texts []string) ([]IntegrationRef, error) {
	readAll := sync.OnceValue(func() []estate.Status { return estate.Snapshot{Mounts: Read(ctx, e, mounts)}.Statuses() })
	var names []IntegrationRef
	for _, text := range texts {
		name, err := resolve(ctx, e, mounts, text, readAll)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return names, nil
}

// mountsAmong returns the mounts in which r may be: its own, or all if it names none.
func (r IntegrationRef) mountsAmong(all []string) []string {
	if r.Mount == "" {
		return all
	}
	return []string{r.Mount}
}

// Find returns the integrations that have exactly this name, or else those whose names differ only in letter case. An empty r.Mount
// stands for every mount.
func (r IntegrationRef) Find(statuses []estate.Status) []IntegrationRef {
	var exact, similar []IntegrationRef
	for _, s := range statuses {
		switch {
		case r.Mount != "" && r.Mount != s.Mount:
		case s.Name == r.Name:
			exact = append(exact, IntegrationRef{s.Mount, s.Name})
		case strings.EqualFold(s.Name, r.Name):
			similar = append(similar, IntegrationRef{s.Mount, s.Name})
		}
	}

	if len(exact) > 0 {
		return exact
	}
	return similar
}

// AmbiguousNameError returns the error for a name that matches several integrations. The error lists those in found as alternatives.
func AmbiguousNameError(name string, found []IntegrationRef) error {
	if found[0].Name != name {
		return fmt.Errorf("no integration is named %s, and several differ only in letter case: use %s", name, joinNamesWithOr(found))
	}
	return fmt.Errorf("%s exists in several mounts: use %s", name, joinNamesWithOr(found))
}

// resolve returns the integration that text names. If only one mount can have it, resolve leaves a fault or an unknown name to the caller's
// own request, unless the engine is too old for that request.
func resolve(ctx context.Context, e Engine, mounts []string, text string, readAll func() []estate.Status) (IntegrationRef, error) {
	name, err := parseIntegrationRef(mounts, text)
	if err != nil {
		return IntegrationRef{}, err
	}

	searched := name.mountsAmong(mounts)
	var found []IntegrationRef
	for _, mount := range searched {
		switch _, err := e.Status(ctx, mount, name.Name); {
		case engine.IsKind(err, engine.NotFound):
		case engine.IsKind(err, engine.TooOld):
			return IntegrationRef{}, err
		case err == nil, len(searched) == 1:
			found = append(found, IntegrationRef{mount, name.Name})
		default:
			return IntegrationRef{}, fmt.Errorf("cannot look for %s in %s (%w): put the mount before the name, as in %s/%s",
				name.Name, mount, err, mounts[0], name.Name)
		}
	}

	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return IntegrationRef{}, AmbiguousNameError(name.Name, found)
	}

	if similar := name.Find(readAll()); len(similar) == 1 {
		return similar[0], nil
	}
	if len(searched) == 1 {
		return IntegrationRef{searched[0], name.Name}, nil
	}
	return IntegrationRef{}, fmt.Errorf("there is no integration %s in %s: the command status lists all integrations",
		name.Name, strings.Join(mounts, " or "))
}

// parseIntegrationRef separates a name from its optional mount. Errors omit malformed text, which may be a secret typed by mistake.
func parseIntegrationRef(mounts []string, text string) (IntegrationRef, error) {
	at := strings.LastIndex(text, "/")
	mount := strings.Trim(text[:max(at, 0)], "/")
	name := text[at+1:]
	switch {
	case !engine.ValidName(name):
		return IntegrationRef{}, errors.New("NAME is not a valid integration name: use letters, digits, _, - and . " +
			"and put the mount and a slash before it if several mounts are configured")
	case at < 0:
		return IntegrationRef{Name: name}, nil
	case !slices.Contains(mounts, mount):
		return IntegrationRef{}, fmt.Errorf("the mount before %s is not configured: use one of %s", name, strings.Join(mounts, ", "))
	}

	return IntegrationRef{mount, name}, nil
}

func joinNamesWithOr(names []IntegrationRef) string {
	var texts []string
	for _, name := range names {
		texts = append(texts, name.Mount+"/"+name.Name)
	}
	return strings.Join(texts, " or ")
}
