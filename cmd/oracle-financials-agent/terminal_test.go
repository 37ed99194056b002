package main

import "testing"

func TestWindowsGetsNoEscapeSequences(t *testing.T) {
	xterm := func(string) string { return "xterm" }
	for goos, want := range map[string]bool{"linux": true, "darwin": true, "windows": false} {
		if got := takesEscapes(goos, xterm); got != want {
			t.Errorf("%s takes escape sequences: %t", goos, got)
		}
	}
}
