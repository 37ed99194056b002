package config

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

const variablePrefix = "ORACLE_FINANCIALS_AGENT_"

// OverridableKeys returns the top-level keys that environment variables and flags can set.
func OverridableKeys() []string {
	return []string{
		"mounts", "interval", "listen", "external_url", "web_config_file", "public_page", "state_dir", "log_level", "log_format",
		"heartbeat_url_file",
	}
}

// EnvVarName returns the name of the environment variable for one of OverridableKeys.
func EnvVarName(key string) string { return variablePrefix + strings.ToUpper(key) }

// A Flag gives one of OverridableKeys a value on the command line. Mounts are separated by commas.
type Flag struct {
	Name  string // for error messages, such as "--listen"
	Key   string
	Value string
}

// readFlags applies the flags. It must run after fillDefaults, so that a proxy's default mount is not taken from the flag --mount.
func (c *Config) readFlags(flags []Flag) []Fault {
	var faults []Fault
	for _, flag := range flags {
		faults = append(faults, c.override(flag)...)
	}
	c.normalize()
	return faults
}

// override sets a key from a flag or an environment variable, and records that as the key's place.
func (c *Config) override(from Flag) []Fault {
	if problem := c.setKeyFromText(from.Key, from.Value); problem != "" {
		return []Fault{{Place: from.Name, Key: from.Key, Text: problem}}
	}
	c.keyLocations.envOrFlagByKey[from.Key] = from.Name
	return nil
}

// setKeyFromText assigns text to key. It returns a description of the problem, or "" on success.
func (c *Config) setKeyFromText(key, text string) string {
	switch {
	case !slices.Contains(OverridableKeys(), key):
		return "can be set in the configuration file only"
	case strings.TrimSpace(text) == "":
		return "has no value: set one, or remove the setting"
	case key == "mounts":
		mounts := strings.Split(text, ",")
		if len(mounts) > maxList {
			return fmt.Sprintf("has more than %d entries: remove some", maxList)
		}
		c.Mounts = mounts
	case key == "interval":
		interval, err := readDuration(text)
		if err != nil {
			return err.Error()
		}
		c.Interval = interval
	case key == "public_page":
		public, err := strconv.ParseBool(text)
		if err != nil {
			return "must be true or false"
		}
		c.PublicPage = public
	default:
		field, _ := fieldOf(reflect.ValueOf(c).Elem(), key) // the other keys are text
		field.SetString(text)
	}

	return ""
}

// fillOmittedFromEnvironment reads environment variables for the keys that the file omits. Like Vault, it ignores empty variables.
func (c *Config) fillOmittedFromEnvironment(environ func(string) string) []Fault {
	var faults []Fault
	for _, key := range OverridableKeys() {
		name := EnvVarName(key)
		if text := environ(name); text != "" && !c.keyLocations.inFile(key) {
			faults = append(faults, c.override(Flag{Name: name, Key: key, Value: text})...)
		}
	}
	return faults
}

// HeartbeatEnvWarning returns a warning if the environment has the heartbeat's address, which the agent reads only from a file. Otherwise
// it returns "".
func (c Config) HeartbeatEnvWarning(environ func(string) string) string {
	for _, key := range []string{"heartbeat_url", "heartbeat"} {
		if environ(EnvVarName(key)) != "" && c.HeartbeatURLFile == "" {
			return EnvVarName(key) + " is ignored, so no heartbeat is sent: put the address into a file that only the agent can read, " +
				"and name that file in " + EnvVarName("heartbeat_url_file") + " or in heartbeat_url_file"
		}
	}
	return ""
}

// normalize converts values to their canonical spelling. It is idempotent. It clones slices first, because copies of c share them.
func (c *Config) normalize() {
	c.Mounts = slices.Clone(c.Mounts)
	for i, mount := range c.Mounts {
		c.Mounts[i] = strings.Trim(strings.TrimSpace(mount), "/")
	}

	c.Vault.Namespace = strings.Trim(c.Vault.Namespace, "/")
	c.Vault.Auth.Mount = strings.TrimPrefix(strings.Trim(c.Vault.Auth.Mount, "/"), "auth/")
	c.ExternalURL = strings.TrimRight(c.ExternalURL, "/")
	if strings.EqualFold(c.Listen, ListenNone) {
		c.Listen = ""
	}

	c.LogLevel = strings.ToLower(c.LogLevel)
	c.LogFormat = strings.ToLower(c.LogFormat)
	c.Vault.Auth.Method = lower(c.Vault.Auth.Method)
	c.Receivers = slices.Clone(c.Receivers)
	for i := range c.Receivers {
		c.Receivers[i].Type = lower(c.Receivers[i].Type)
		c.Receivers[i].TLS = lower(c.Receivers[i].TLS)
		c.Receivers[i].MinSeverity = lower(c.Receivers[i].MinSeverity)
	}

	c.Proxies = slices.Clone(c.Proxies)
	for i := range c.Proxies {
		c.Proxies[i].Login = lower(c.Proxies[i].Login)
		c.Proxies[i].Mount = strings.Trim(c.Proxies[i].Mount, "/")
	}
}

func lower[T ~string](word T) T { return T(strings.ToLower(string(word))) }

// fillDefaults sets the defaults that depend on other keys.
func (c *Config) fillDefaults() {
	c.Vault.Auth = c.Vault.Auth.withDefaults()
	for i := range c.Receivers {
		switch r := &c.Receivers[i]; {
		case r.Type == ReceiverPagerDuty && r.URL == "":
			r.URL = PagerDutyURL
		case r.Type == ReceiverEmail && r.TLS == "":
			r.TLS = TLSStart
		}
	}

	for i := range c.Proxies {
		if p := &c.Proxies[i]; p.Mount == "" && len(c.Mounts) == 1 {
			p.Mount = c.Mounts[0]
		}
	}
}
