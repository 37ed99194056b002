package main

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Maximum number of bytes to read from an input file. Real passwords and certificates are much smaller.
const (
	maxPassword    = 4096
	maxCertificate = 64 << 10
)

// open opens the file at path, or standard input if path is "-". The label describes the file in errors.
func open(label, path string, stdin io.Reader) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(stdin), nil
	}
	file, err := os.Open(path) //nolint:gosec // G304: the user chose the path, on their own machine.
	if err != nil {
		return nil, fmt.Errorf("read the %s: %w", label, err)
	}
	return file, nil
}

// decoded returns a reader that removes a byte-order mark, and converts UTF-16 after its mark to UTF-8. Other bytes pass unchanged.
func decoded(source io.Reader) io.Reader {
	return transform.NewReader(source, unicode.BOMOverride(transform.Nop))
}

func readPassword(path string, stdin io.Reader) (string, error) {
	return readSecret("password", path, stdin)
}

// readSecret returns the first line of the file at path, or of standard input if path is "-". The label describes the secret in
// errors. Secrets are never passed on the command line, which every user of the machine can read.
func readSecret(label, path string, stdin io.Reader) (string, error) {
	source, err := open(label, path, stdin)
	if err != nil {
		return "", err
	}
	defer source.Close()

	line, err := bufio.NewReader(io.LimitReader(decoded(source), maxPassword+1)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read the %s: %w", label, err)
	}

	secret := strings.TrimRight(line, "\r\n")
	switch {
	case secret == "":
		return "", fmt.Errorf("the %s is empty: put it on the first line of the file or of standard input", label)
	case len(secret) > maxPassword:
		return "", fmt.Errorf("the %s is longer than %d bytes: name the right file", label, maxPassword)
	case strings.ContainsAny(secret, "\x00\uFFFD"): // U+FFFD also matches invalid UTF-8
		return "", fmt.Errorf("the %s is neither UTF-8 nor UTF-16 with a byte-order mark: save the file as UTF-8", label)
	}
	return secret, nil
}

// readCertificate returns the content of a certificate file: unchanged if it is PEM, and Base64-encoded otherwise.
func readCertificate(path string, stdin io.Reader) (string, error) {
	source, err := open("certificate", path, stdin)
	if err != nil {
		return "", err
	}
	defer source.Close()

	content, err := io.ReadAll(io.LimitReader(decoded(source), maxCertificate))
	if err != nil {
		return "", fmt.Errorf("read the certificate: %w", err)
	}
	if bytes.Contains(content, []byte("-----BEGIN ")) {
		return string(content), nil
	}
	return base64.StdEncoding.EncodeToString(content), nil
}
