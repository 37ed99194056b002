//go:build sim

package installation_test

import (
	"time"
)

// outliveCertificate asserts that applications keep working when a certificate expires (guarantee 1). It uses a short-lived one,
// because most runs end, or replace the key in another event, before an ordinary certificate is due for renewal.
func (w *world) outliveCertificate() {
	const lifetime = 10 * day
	w.note("the signer gets a short-lived certificate")
	w.configure(patch, "signers/fin", fields{"certificate_ttl": lifetime.String(), "renew_before": (lifetime / 2).String()})
	w.rotateKey()
	w.configure(patch, "signers/fin", fields{"certificate_ttl": "180d"})
	w.advance(2 * time.Hour) // so that the last day ends after the certificate's last token
	if expiry := w.certificateExpiry(); time.Until(expiry) > lifetime {
		w.fail("the short-lived certificate is not in use: the current one expires on %s", expiry)
	}

	for range lifetime / day { // operators read their mail daily, because the warning comes late
		w.runNormally(day)
	}
	w.wantAccess(1, "")
}

// rotateKey asks for a new key, and imports its certificate unless the engine does.
func (w *world) rotateKey() {
	w.configure(write, "signers/fin/rotate", nil)
	if w.renewal == "hand" {
		w.importCertificate()
	}
}

// certificateExpiry returns when the signer's current certificate expires, or zero if there is none.
func (w *world) certificateExpiry() time.Time {
	for _, c := range w.readStatus("signers/fin").Certificates {
		if c.Phase == "current" {
			return c.NotAfter
		}
	}
	return time.Time{}
}

func (w *world) removeCertificates() {
	for _, c := range w.pod.Domain.Certificates() {
		// It may be in only one of the two places.
		_, _ = w.pod.Domain.UnassignCertificate("app", c.Alias), w.pod.Domain.RemoveCertificate(c.Alias)
	}
}

func (w *world) refresh() {
	w.note("production is copied over the environment")
	for _, s := range w.pod.States() {
		w.setByStranger(s.Name)
	}
	for _, c := range w.clients { // production has other client IDs
		w.must(w.pod.RemoveUser(c.noted.ID))
	}
	w.removeCertificates()
	w.pod.Domain.RevokeUserTokens()
	w.wantTrueStatus(1)
	w.wantRepair()
}

func (w *world) signerTrouble() {
	w.note("the signer's application is deactivated")
	w.must(w.pod.Domain.SetApplicationActive("app", false))
	w.advance(time.Hour)
	w.wantTrueStatus(1)
	w.must(w.pod.Domain.SetApplicationActive("app", true))
	w.configure(write, "signers/fin/check", nil)
	w.advance(time.Minute)
	w.wantAccess(5, "")
}
