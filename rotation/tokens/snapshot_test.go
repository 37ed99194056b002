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
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A snapshot is the state of a mount, and the keys that its domain trusts, at one instant. Many trials can start from it.
type snapshot struct {
	at      time.Time
	entries map[string]string
	trusted []storedKey
}

// newSnapshot creates a mount with a directory for the domain and the application, runs before on it, and returns the resulting
// state.
func newSnapshot(t *testing.T, before func(*mounttest.Mount)) *snapshot {
	t.Helper()
	made := &snapshot{}
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		mounttest.Must(t, m.Sim.Pod().Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
		m.Put("policies/default", map[string]any{"check_period": "6h"})
		m.Put("directories/idm", m.DomainFields(nil))
		m.Write()
		before(m)
		m.Stop()
		made.at = time.Now().Add(time.Second)
		made.entries = m.Stored()

		for _, k := range keysOf(m.Storage) {
			if trusts(m.Sim.Pod(), k.Alias) {
				made.trusted = append(made.trusted, k)
			}
		}
	})

	return made
}

// play restores the snapshot into a new storage and a new pod, and runs act as one trial.
func (s *snapshot) play(t *testing.T, act func(*mounttest.Mount)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(s.at))
		sim := mounttest.NewPod(t, oraclesim.Switches{}, mounttest.Users()...)
		domain := sim.Pod().Domain
		mounttest.Must(t, domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))

		for _, k := range s.trusted {
			der, err := base64.StdEncoding.DecodeString(k.Certificate)
			mounttest.Must(t, err)
			mounttest.Must(t, domain.ImportCertificate(k.Alias, der))
			mounttest.Must(t, domain.AssignCertificate(mounttest.Application, k.Alias, der))
		}

		m := &mounttest.Mount{T: t, Sim: sim, Storage: mounttest.NewProcessStorage(mounttest.NewStorageWith(t, s.entries), nil), Sweeps: true}
		m.Restart()
		act(m)
	})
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
		aliases, known := []string{}, m.Sim.Pod().Domain.Certificates()
		for _, c := range known {
			aliases = append(aliases, c.Alias)
		}
		if len(known) != 1 || !strings.Contains(fmt.Sprint(signer["certificates"]), aliases[0]) {
			return fmt.Sprintf("the domain knows the certificates %s, and the signer %v", aliases, signer["certificates"])
		}
	}

	// If the pod has ended password logins, a rejection is true, whichever reason the engine could infer.
	status := m.Read("status/gl")
	if ended := m.Sim.Pod().Switches().PasswordLoginsEnded && status["state"] == "rejected"; !ended && !mounttest.LoginAccepted(status) {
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
