package config_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestPathsOfEachOperatingSystem(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]struct{ linux, windows bool }{
		"/var/lib/agent":             {true, true},
		"./state":                    {true, true},
		"../state":                   {true, true},
		`.\state`:                    {false, true},
		`..\state`:                   {false, true},
		`C:\agent\state`:             {false, true}, // also what ./state becomes when the file is loaded
		`c:/agent/state`:             {false, true},
		`D:\Program Files (x86)\Zoë`: {false, true},
		`\\server\share\state`:       {false, true},
		"//server/share/state":       {true, true},
		`\\?\C:\agent\state`:         {false, true},
		`\agent\state`:               {false, true},
		"C:state":                    {false, false},
		"state":                      {false, false},
		".state":                     {false, false},
		".../state":                  {false, false},
		"C:\\agent\new":              {false, false}, // in YAML's double quotes, \n is a line break
		"/state\n":                   {false, false},
		"hvs.CAESIJ/secret":          {false, false},
		"https://hooks.example.com/": {false, false},
	} {
		linux, windows := config.IsFile(text, "linux"), config.IsFile(text, "windows")
		if linux != want.linux || windows != want.windows {
			t.Errorf("%q is a path on Linux: %t, and on Windows: %t; want %v", text, linux, windows, want)
		}
	}
}
