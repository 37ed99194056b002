package config

import (
	"slices"
	"strings"
)

// MountVariable is the environment variable from which the manual's vault commands take the mount. The agent reads it too, so that all
// commands in one shell go to the same mount.
const MountVariable = "MOUNT"

const mountVariableRepair = "correct or unset " + MountVariable + ", or use --mount"

// readMountVariable takes the mount from MountVariable, unless there is a configuration file, or a flag or the agent's own variable names
// the mounts. An invalid value is a fault, because the default mount is often production.
func (c *Config) readMountVariable(environ func(string) string, flags []Flag) []Fault {
	text := strings.TrimSpace(environ(MountVariable))
	hasFlag := slices.ContainsFunc(flags, func(flag Flag) bool { return flag.Key == "mounts" })
	if environ(MountVariable) == "" || c.keyLocations.file != "" || hasFlag || environ(EnvVarName("mounts")) != "" {
		return nil
	}

	// A leading slash stays, and makes the path invalid. Such a value is a folder that is meant for another program.
	mount := strings.TrimRight(text, "/")
	if !isVaultPath(mount) {
		return []Fault{{
			Place: MountVariable,
			Text:  "this environment variable must be the path of one mount in Vault, such as erp-test, without a leading slash: " + mountVariableRepair,
		}}
	}

	c.Mounts = []string{mount}
	c.keyLocations.envOrFlagByKey["mounts"] = MountVariable
	return nil
}

// MountAdvice returns the clause that ends an error which a wrong mount can cause, if the mount comes from MountVariable. Otherwise it
// returns "".
func (c Config) MountAdvice() string {
	if c.keyLocations == nil || c.keyLocations.envOrFlagByKey["mounts"] != MountVariable {
		return ""
	}
	return "the environment variable " + MountVariable + " names this mount, so if that is the wrong one, " + mountVariableRepair
}
