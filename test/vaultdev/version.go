package vaultdev

import (
	"context"
	"fmt"
	"regexp"
)

// Version returns the version of the Vault or OpenBao that Binary finds, such as 1.21.1.
func Version(ctx context.Context) (string, error) {
	binary, err := Binary(ctx)
	if err != nil {
		return "", err
	}
	said, err := output(ctx, nil, binary, "version")
	if err != nil {
		return "", fmt.Errorf("ask vault for its version: %w", err)
	}
	return versionFrom(said)
}

var versionPattern = regexp.MustCompile(`^(?:Vault|OpenBao) v(\d+\.\d+\.\d+)`)

func versionFrom(said string) (string, error) {
	found := versionPattern.FindStringSubmatch(said)
	if found == nil {
		return "", fmt.Errorf("ask vault for its version: it answers %q", said)
	}
	return found[1], nil
}
