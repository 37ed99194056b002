package main

import (
	"encoding/pem"
	"fmt"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// imageUser is the user and group ID in both images. Kubernetes can enforce runAsNonRoot only for a numeric user.
	imageUser = 65532

	agentStateDir = "/var/lib/oracle-financials-agent"
	rootsFile     = "etc/ssl/certs/ca-certificates.crt"
)

// image describes a container image that has one program and no base image.
type image struct {
	program     string
	description string
	config      v1.Config // its Entrypoint is the program's path
	files       []entry   // besides the program
	stateDir    string    // an empty directory that imageUser owns, or ""
}

// images returns the images of a release.
func (r release) images() ([]image, error) {
	const roots = "roots.pem"
	if err := write(r.scratch, roots, rootCertificates()); err != nil {
		return nil, err
	}

	licence := entry{"licenses/LICENSE", filepath.Join(r.source, "LICENSE"), 0o644}
	notices := entry{"licenses/" + noticesFile, filepath.Join(r.out, noticesFile), 0o644}
	return []image{
		// OpenBao needs a regular file in the root directory. The plugin runs in Vault's container, and uses the certificates there.
		{
			program:     plugin,
			description: "Vault secrets engine for Oracle Fusion Cloud Financials",
			config:      v1.Config{Entrypoint: []string{"/" + plugin}, Cmd: []string{"-copy-to", "/vault/plugins"}},
			files:       []entry{licence, notices},
		},
		// A test compares these settings with deploy/container/Containerfile.
		{
			program:     agent,
			description: "Watches the Oracle Financials credentials in Vault, and serves proxies",
			config: v1.Config{
				Entrypoint: []string{"/usr/local/bin/" + agent},
				Cmd:        []string{"run"},
				Env: []string{
					"PATH=/usr/local/bin", "ORACLE_FINANCIALS_AGENT_LISTEN=:9720", "ORACLE_FINANCIALS_AGENT_STATE_DIR=" + agentStateDir,
				},
				ExposedPorts: map[string]struct{}{"9720/tcp": {}},
			},
			files:    []entry{licence, notices, {rootsFile, filepath.Join(r.scratch, roots), 0o644}},
			stateDir: agentStateDir,
		},
	}, nil
}

// rootCertificates returns Mozilla's root certificates in PEM. They come from a module, because those of the build machine would make
// the image irreproducible. Roots that Mozilla trusts only with a constraint are omitted, because PEM cannot express it.
func rootCertificates() string {
	var text strings.Builder
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}))
		}
	}
	return text.String()
}

// packImages writes each image into r.out, as one OCI archive for all Linux targets.
func (r release) packImages() ([]entry, error) {
	var linux []target
	for _, t := range r.targets {
		if t.os == "linux" {
			linux = append(linux, t)
		}
	}

	if len(linux) == 0 {
		return nil, nil
	}

	images, err := r.images()
	if err != nil {
		return nil, err
	}

	var archives []entry
	for _, img := range images {
		name := img.program + "_" + strings.TrimPrefix(r.version, "v") + ".oci.tar"
		archive := entry{name, filepath.Join(r.out, name), 0o644}
		if err := r.packOCI(archive.from, img, linux); err != nil {
			return nil, fmt.Errorf("write the image of %s: %w", img.program, err)
		}
		archives = append(archives, archive)
	}

	return archives, nil
}
