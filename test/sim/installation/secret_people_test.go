//go:build sim

package installation_test

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has what people do with a client secret. They see applications and users in Oracle, but only a secret that they generate.

// An oauthClient is the application of one integration in the identity domain.
type oauthClient struct {
	noted   clientLogin // with the last secret that an operator has seen
	notedAt time.Time   // when that secret was generated

	// Only the judges read these.
	valid           string
	generated       time.Time // the day, as people state it
	lastOld         time.Time // when a secret that was older than secretMaxAge was last replaced
	lastRestoredOld time.Time // when Vault last held such a secret again, because a restore had lost its replacement
}

// hasSecrets reports whether the integrations have client secrets by now.
func (w *world) hasSecrets() bool { return len(w.clients) > 0 }

// createClient creates an application with its user, whose secret has the given age, and returns the fields that store it.
func (w *world) createClient(name string, age time.Duration) fields {
	login := clientLogin{
		ID:       fmt.Sprintf("%032x", crc32.ChecksumIEEE([]byte(name))),
		Secret:   fmt.Sprint("Secret-", w.rand.Uint32()),
		TokenURL: domainURL + "/oauth2/v1/token",
		Scope:    w.pod.Domain.FusionScope(),
	}
	generated := time.Now().Add(-age).Truncate(day)
	w.clients[name] = &oauthClient{noted: login, notedAt: generated, valid: login.Secret, generated: generated}
	w.must(w.pod.Domain.AddApplication(oraclesim.Application{ID: login.ID, Secret: login.Secret}))
	w.createUser(name)

	return fields{
		"server_url": w.podURL, "client_id": login.ID, "client_secret": login.Secret, "token_url": domainURL, "scope": login.Scope,
		"client_secret_set_time": generated.Format(time.DateOnly),
	}
}

// createUser creates the Fusion user of an integration's client, and reports whether it was missing.
func (w *world) createUser(name string) bool {
	id := w.clients[name].noted.ID
	if _, err := w.pod.State(id); err == nil {
		return false
	}
	w.note("the user of %s is created", name)
	w.must(w.pod.AddUser(oraclesim.User{Name: id, Password: firstPassword}))
	delete(w.otherLocks, id)
	return true
}

// repairClientUser creates or activates the user of an integration's client, and reports whether that was needed.
func (w *world) repairClientUser(name string) bool {
	return w.createUser(name) || w.repairAccounts(name)
}

// allowClients adds the users of all clients to the directory's allowed_usernames, and reports whether that has worked.
func (w *world) allowClients(string) bool {
	allowed := "API_*"
	for _, c := range w.clients {
		allowed += "," + c.noted.ID
	}
	_, err := w.asPerson(patch, "directories/domain", fields{"allowed_usernames": allowed})
	return err == nil
}

// repairApplication activates the application of an integration, or else of the signer, and gives it Fusion's scope. It reports whether
// that was needed.
func (w *world) repairApplication(name string) bool {
	id := "app"
	if c := w.clients[name]; c != nil {
		id = c.noted.ID
	}

	broken := func(a oraclesim.ApplicationState) bool { return a.ID == id && (!a.Active || a.ScopeRemoved) }
	if !slices.ContainsFunc(w.pod.Domain.Applications(), broken) {
		return false
	}
	w.note("the application %s is active and has the scope again", id)
	w.must(w.pod.Domain.SetApplicationActive(id, true))
	w.must(w.pod.Domain.SetApplicationScope(id, true))
	return true
}

// regenerate gives a client a new secret, which no operator has seen yet.
func (w *world) regenerate(name string) {
	c := w.clients[name]
	if time.Since(c.generated) > secretMaxAge {
		c.lastOld = time.Now()
	}
	c.valid, c.generated = fmt.Sprint("Secret-", w.rand.Uint32()), time.Now().Truncate(day)
	w.must(w.pod.Domain.SetApplicationSecret(c.noted.ID, c.valid))
}

// storeSecret runs a command that asks for the client secret. The person enters the noted one, and regenerates it only if the message says
// that it is old, or if the domain refuses it. Connectors get the secret only if the message says so.
func (w *world) storeSecret(name, message string, c mounttest.Command) {
	client := w.clients[name]
	store := func() error {
		c.Fields[c.Secret] = client.noted.Secret // pasted, so never mistyped
		answer, err := w.asPerson(c.Operation, c.Path, c.Fields)
		if err == nil && answer != nil && strings.Contains(fmt.Sprint(answer.Warnings), "client_secret_set_time") {
			w.run(patch, c.Path, fields{"client_secret_set_time": client.notedAt.Format(time.DateOnly)})
		}
		return err
	}

	// After a restore, the old secret that the message means may have been replaced long ago.
	isOld := strings.Contains(message, "due for replacement") && time.Since(client.notedAt) > secretMaxAge/2
	if isOld || strings.Contains(fmt.Sprint(store()), "refused") {
		w.note("the operator regenerates the secret of %s", name)
		w.regenerate(name)
		client.noted.Secret, client.notedAt = client.valid, time.Now()
		w.takeMinutes(name)
		_ = store() // if it fails, the status keeps asking
	}

	for _, app := range w.apps {
		if app.name == name && app.clientCopy != nil && strings.Contains(message, "each connector") {
			*app.clientCopy = client.noted
		}
	}
}
