// Package config loads and validates the agent's configuration from a YAML file, the environment and defaults.
//
// It opens no connections, and Load reads only the configuration file. A configuration contains paths to secrets, never the secrets
// themselves. Errors never quote a value, because it may be a secret that was pasted into the wrong line.
//
//	c, err := config.Load("/etc/oracle-financials-agent/agent.yaml", os.Getenv)
//	if err != nil { … } // every fault on a line of its own: file:line: key: what to do
//	err = c.ValidateValuesAndFiles() // also checks the named files
package config
