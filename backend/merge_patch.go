package backend

import (
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// mapPatch is a JSON merge patch for a map (RFC 7396). A string sets its key, nil removes it, and other keys are unchanged.
type mapPatch map[string]any

// whole returns the patch as a plain map, or false if it contains a null.
func (p mapPatch) whole() (map[string]string, bool) {
	all := map[string]string{}
	for key, value := range p {
		text, is := value.(string)
		if !is {
			return nil, false
		}
		all[key] = text
	}
	return all, true
}

// wholeMaps converts each mapPatch in sent to a plain map, because a create or update replaces the whole stored map.
func wholeMaps(sent fields) error {
	for name, value := range sent {
		patch, isMap := value.(mapPatch)
		if !isMap {
			continue
		}
		all, whole := patch.whole()
		if !whole {
			return usererror.BadRequest("%s must be an object of strings: only a patch can remove a key with null", name)
		}
		sent[name] = all
	}

	return nil
}

// mergeProbes applies the probes field, which names the REST resource that a check reads for each module. The stored map is keyed by module
// code, such as GL.
func mergeProbes(f fields, m *integrationDraft) error {
	value, sent := f["probes"]
	if !sent {
		return nil
	}

	changes, patched := value.(mapPatch)
	if !patched {
		m.Entry.Probes = nil
		all, _ := value.(map[string]string)
		changes = mapPatch{}
		for name, text := range all {
			changes[name] = text
		}
	}

	named := map[oracle.Module]string{}
	for name, text := range changes {
		module, err := oracle.ParseModule(name)
		if err != nil {
			return usererror.BadRequest("probes: %v", err)
		}

		probe := "" // an empty probe removes the stored one
		if text, is := text.(string); is {
			if probe, err = oracle.ParseProbe(text); err != nil {
				return usererror.BadRequest("probes: %v", err)
			}
		}

		if other, twice := named[module]; twice && other != probe {
			return usererror.BadRequest("probes names %s twice: send one probe for each module", module)
		}
		named[module] = probe
	}

	for module, probe := range named {
		if probe == "" {
			delete(m.Entry.Probes, string(module))
			continue
		}
		if m.Entry.Probes == nil {
			m.Entry.Probes = map[string]string{}
		}
		m.Entry.Probes[string(module)] = probe
	}

	return nil
}
