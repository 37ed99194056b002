package fleet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// SettableFields returns the fields that Set accepts. Secrets are excluded because command lines are visible to other users.
func SettableFields() []string {
	return []string{
		"owner", "description", "disabled", "auto_rotate", "policy", "directory", "signer", "modules", "probes", "timeout",
		"retry_attempts", "paused_until", "pause_reason", "password_set_time", "proxy_url", "self_managed", "accept_broad_privilege",
	}
}

// ParseAssignments separates FIELD=VALUE arguments from names. The value null resets a field. Errors never quote a value.
func ParseAssignments(args []string) (names []string, fields engine.Fields, err error) {
	fields = engine.Fields{}
	for _, arg := range args {
		field, text, found := strings.Cut(arg, "=")
		if !found {
			names = append(names, arg)
			continue
		}
		if _, repeated := fields[field]; repeated {
			return nil, nil, fmt.Errorf("%s is given twice: keep one value", field)
		}

		switch {
		case field == "password" || field == "standby_password":
			return nil, nil, fmt.Errorf("set does not change passwords: store one with vault patch MOUNT/integrations/NAME %s=@FILE, "+
				"or use rotate or retire", field)
		case slices.Contains([]string{"client_id", "client_secret", "token_url", "scope"}, field):
			return nil, nil, errors.New("set does not change client secrets: store one with vault patch MOUNT/integrations/NAME client_secret=@FILE")
		case field == "server_url" || field == "ca_cert":
			return nil, nil, errors.New("set does not change the address or CA of a pod: use move")
		case !slices.Contains(SettableFields(), field) && input.HarmlessName(field):
			return nil, nil, fmt.Errorf("the field %s cannot be set: use %s", field, strings.Join(SettableFields(), ", "))
		case !slices.Contains(SettableFields(), field):
			return nil, nil, fmt.Errorf("field number %d cannot be set: use %s", len(fields)+1, strings.Join(SettableFields(), ", "))
		case text == "null":
			fields[field] = nil
		case slices.Contains([]string{"disabled", "auto_rotate", "self_managed", "accept_broad_privilege"}, field):
			if fields[field], err = strconv.ParseBool(text); err != nil {
				return nil, nil, fmt.Errorf("%s has an invalid value: use true or false", field)
			}
		default:
			fields[field] = text
		}
	}

	if len(fields) == 0 {
		return nil, nil, errors.New("set needs at least one FIELD=VALUE, such as owner=treasury")
	}
	return names, fields, nil
}

// Set returns the action that patches fields of an integration of the selection, unless it has these values already.
func Set(e *engine.Client, fields engine.Fields, selection Selection) Action {
	return func(ctx context.Context, s estate.Status, dryRun bool) Result {
		if signer := fields["signer"]; s.HasClientSecret() && signer != nil && signer != "" {
			return Resultf(Unchanged, "has a client secret in place of a signer, so nothing was set")
		}

		var stored engine.Fields
		if err := e.Read(ctx, s.Mount, "integrations/"+s.Name, nil, &stored); err != nil {
			return Failure(err)
		}

		changed := ChangedFields(stored, fields)
		if len(changed) == 0 {
			return Resultf(Unchanged, "has these values already")
		}
		if refused := fieldsNeedingLogin(fields); s.Watched() && len(refused) > 0 {
			// A wider selection must be able to succeed although some are watched, unless they miss a change that they could have.
			onlyRefused := !slices.ContainsFunc(changed, func(field string) bool { return !slices.Contains(refused, field) })
			if onlyRefused && !selection.NamesExactly(s) {
				return Resultf(Unchanged, "is only watched, so it takes no %s", strings.Join(refused, " or "))
			}
			return Resultf(Skipped, "is only watched, so nothing was set: leave out %s, or store its password first", prose.And(refused))
		}

		patch := Send(e.Patch)
		result := Resultf(Done, "set %s", strings.Join(changed, ", "))
		if dryRun {
			patch = DryRun(patch)
			result = planSet(s, fields, changed)
		}

		var written struct {
			NextRotation string `json:"next_rotation_time"`
		}
		warnings, err := patch(ctx, s.Mount, "integrations/"+s.Name, fields, &written)
		if err != nil {
			return Failure(err)
		}

		turnsRotationOn := fields["auto_rotate"] == true && stored["password_set"] == true
		if turnsRotationOn && written.NextRotation == "" {
			warnings = append(warnings, "no rotation is scheduled yet: check that the integration has a directory, and a policy with "+
				"rotate_before_expiry, rotation_period or rotation_schedule that is not frozen")
		}
		return result.withWarnings(warnings...)
	}
}

// planSet returns the result that a dry run of Set has if the engine accepts the patch. It warns if the change could start a rotation, which
// the engine cannot rule out without asking the directory for the password's age.
func planSet(s estate.Status, fields engine.Fields, changed []string) Result {
	result := Resultf(Planned, "would set %s", strings.Join(changed, ", "))
	automatic := !s.RotationOff() && !s.Watched()
	if value, given := fields["auto_rotate"]; given {
		automatic = value != false
	}
	scheduling := []string{"auto_rotate", "policy", "directory", "self_managed", "password_set_time"}
	if automatic && slices.ContainsFunc(changed, func(field string) bool { return slices.Contains(scheduling, field) }) {
		return result.withWarnings("a password that is then due under its policy is rotated at once, so applications must read it from this engine")
	}
	return result
}

// ChangedFields returns the sorted names of the fields whose values differ from the stored values. It compares text, so "1m"
// differs from "60". Such a false difference only causes a needless patch or warning.
func ChangedFields(stored, fields engine.Fields) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fields)), func(field string) bool {
		value := fields[field]
		switch old := stored[field].(type) {
		case nil: // the engine omits empty fields from its response
			return value == nil || value == "" || field == "accept_broad_privilege"
		case []any:
			return strings.ReplaceAll(strings.Trim(fmt.Sprint(old), "[]"), " ", ",") == value
		default:
			return fmt.Sprint(old) == fmt.Sprint(value)
		}
	})
}
