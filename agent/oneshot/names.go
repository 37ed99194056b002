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
// NAME must exist in exactly one mount.
func Resolve(ctx context.Context, e Engine, mounts, texts []string) ([]IntegrationRef, error) {
	var names []IntegrationRef
	for _, text := range texts {
		name, err := resolve(ctx, e, mounts, text)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return names, nil
}

// CorrectIntegrationNameCase returns a copy of texts with the letter case of integration names corrected. A name that does not exist is replaced by
// MOUNT/NAME if exactly one integration matches it when case is ignored. Other texts are left for Resolve, as are all texts if the caller may
// not read the report. The only error is that an engine is too old.
func CorrectIntegrationNameCase(ctx context.Context, e Engine, mounts, texts []string) ([]string, error) {
	readAll := sync.OnceValue(func() []estate.Status { return estate.Snapshot{Mounts: Read(ctx, e, mounts)}.Statuses() })
	texts = slices.Clone(texts)
	for i, text := range texts {
		name, err := parseIntegrationRef(mounts, text)
		if err != nil {
			continue
		}

		missing := true
		for _, mount := range name.mountsAmong(mounts) {
			_, err := e.Status(ctx, mount, name.Name)
			if engine.IsKind(err, engine.TooOld) {
				return nil, err
			}
			missing = missing && engine.IsKind(err, engine.NotFound)
		}
		if !missing {
			continue
		}

		if found := name.Find(readAll()); len(found) == 1 {
			texts[i] = found[0].Mount + "/" + found[0].Name
		}
	}

	return texts, nil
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

// resolve returns the integration that text names. Without a mount in the text, it must exist in exactly one of the mounts.
func resolve(ctx context.Context, e Engine, mounts []string, text string) (IntegrationRef, error) {
	name, err := parseIntegrationRef(mounts, text)
	switch {
	case err != nil || name.Mount != "":
		return name, err
	case len(mounts) == 1:
		return IntegrationRef{mounts[0], name.Name}, nil
	}

	var found []IntegrationRef
	for _, mount := range mounts {
		_, err := e.Status(ctx, mount, name.Name)
		switch {
		case err == nil:
			found = append(found, IntegrationRef{mount, name.Name})
		case !engine.IsKind(err, engine.NotFound):
			return IntegrationRef{}, fmt.Errorf("cannot look for %s in %s (%w): put the mount before the name, as in %s/%s",
				name.Name, mount, err, mounts[0], name.Name)
		}
	}

	switch len(found) {
	case 0:
		return IntegrationRef{}, fmt.Errorf("there is no integration %s in %s: the command status lists all integrations",
			name.Name, strings.Join(mounts, " or "))
	case 1:
		return found[0], nil
	}
	return IntegrationRef{}, AmbiguousNameError(name.Name, found)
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
