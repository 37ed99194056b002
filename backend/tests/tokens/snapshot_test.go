//go:build sim

package tokens_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// A snapshot is the state of a mount, and the keys that its domain trusts, at one instant. Many trials can start from it.
type snapshot struct {
	shared  *mounttest.SharedPod
	at      time.Time
	entries map[string]string
	trusted []storedKey
}

// newSnapshot creates a mount with a directory for the domain and the application, runs before on it, and returns the resulting
// state.
func newSnapshot(t *testing.T, s *mounttest.SharedPod, before func(*mounttest.Mount)) *snapshot {
	t.Helper()
	made := &snapshot{shared: s}
	made.resetDomain(t)
	s.Run(t, s.Start, oraclesim.Switches{}, &logical.InmemStorage{}, func(m *mounttest.Mount) {
		m.Ok(logical.UpdateOperation, "config", map[string]any{"allowed_hosts": "127.0.0.1"})
		m.Ok(logical.UpdateOperation, "policies/default", map[string]any{"check_period": "6h"})
		m.Ok(logical.UpdateOperation, "directories/idm", m.DomainFields(nil))
		m.Write()
		before(m)
		m.Stop()
		made.at, made.entries = time.Now().Add(time.Second), m.Stored()
		for _, k := range keysOf(m.Storage) {
			if trusts(s.Pod, k.Alias) {
				made.trusted = append(made.trusted, k)
			}
		}
	})
	return made
}

// resetDomain removes every certificate from the domain, and creates the application anew.
func (s *snapshot) resetDomain(t *testing.T) {
	t.Helper()
	for _, c := range s.shared.Pod.Domain.Certificates() {
		for _, id := range c.Applications {
			mounttest.Must(t, s.shared.Pod.Domain.UnassignCertificate(id, c.Alias))
		}
		if c.Partner {
			mounttest.Must(t, s.shared.Pod.Domain.RemoveCertificate(c.Alias))
		}
	}
	_ = s.shared.Pod.Domain.RemoveApplication(mounttest.Application) // it may not exist
	mounttest.Must(t, s.shared.Pod.Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
}

// play restores the snapshot into a new storage, and runs act as one trial.
func (s *snapshot) play(t *testing.T, act func(*mounttest.Mount)) {
	t.Helper()
	base := &logical.InmemStorage{}
	for key, value := range s.entries {
		mounttest.Must(t, base.Put(t.Context(), &logical.StorageEntry{Key: key, Value: []byte(value)}))
	}
	s.shared.Clock.Store(s.at.UnixNano())
	s.shared.Pod.ClearFaults()
	s.shared.Pod.Domain.RevokeTokens()
	s.resetDomain(t)
	for _, k := range s.trusted {
		der, err := base64.StdEncoding.DecodeString(k.Certificate)
		mounttest.Must(t, err)
		mounttest.Must(t, s.shared.Pod.Domain.ImportCertificate(k.Alias, der))
		mounttest.Must(t, s.shared.Pod.Domain.AssignCertificate(mounttest.Application, k.Alias, der))
	}
	s.shared.Pod.ResetLogs()
	s.shared.Run(t, s.at, oraclesim.Switches{}, mounttest.NewProcessStorage(base, nil), act)
}

// trusts reports whether the domain has the certificate both as a trusted partner certificate and in the application.
func trusts(p *oraclesim.Pod, alias string) bool {
	return slices.ContainsFunc(p.Domain.Certificates(), func(c oraclesim.CertificateState) bool {
		return c.Alias == alias && c.Partner && slices.Contains(c.Applications, mounttest.Application)
	})
}

// findProblem returns what keeps the mount from being healthy, or "". The signer and gl must be ok, and a token must be readable.
// With a directory, the domain must have exactly one certificate, which is fin's.
func findProblem(m *mounttest.Mount, directory bool) string {
	answer, err := m.Do(logical.ReadOperation, "signers/fin", nil)
	if err != nil || answer.IsError() {
		return fmt.Sprintf("no signer: %v", err)
	}
	signer := answer.Data
	if signer["state"] != "ok" {
		return fmt.Sprintf("the signer is %v: %v", signer["state"], signer["message"])
	}
	if directory {
		aliases, known := []string{}, m.SharedPod.Pod.Domain.Certificates()
		for _, c := range known {
			aliases = append(aliases, c.Alias)
		}
		if len(known) != 1 || !strings.Contains(fmt.Sprint(signer["certificates"]), aliases[0]) {
			return fmt.Sprintf("the domain knows the certificates %s, and the signer %v", aliases, signer["certificates"])
		}
	}
	if status := m.Read("status/gl"); !mounttest.LoginAccepted(status) && status["reason"] != "password_logins_ended" {
		return fmt.Sprintf("gl is %v: %v", status["state"], status["message"])
	}
	if m.Read("integrations/gl")["signer"] == nil {
		return ""
	}
	if _, said := readToken(m.T.Context(), m); said != "" {
		return "a reader is told: " + said
	}
	return ""
}

// storedKey is a signer's key as it is stored.
type storedKey struct {
	Alias       string `json:"alias"`
	Certificate string `json:"certificate"`
	Private     string `json:"private"`
}

// keysOf returns the keys of every signer in the storage.
func keysOf(storage logical.Storage) []storedKey {
	names, err := storage.List(context.Background(), "signer/")
	if err != nil {
		return nil
	}
	var all []storedKey
	for _, name := range names {
		entry, err := storage.Get(context.Background(), "signer/"+name)
		var signer struct {
			Keys []storedKey `json:"keys"`
		}
		if err == nil && entry != nil && json.Unmarshal(entry.Value, &signer) == nil {
			all = append(all, signer.Keys...)
		}
	}
	return all
}
