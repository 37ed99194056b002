package faketime

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"
	"golang.org/x/sync/errgroup"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
	"vault-plugin-secrets-oracle-financials/rotation"
)

var (
	size = flag.Int("size", 100, "the number of integrations")
	out  = flag.String("out", "", "write the result as JSON to `FILE`")
)

const (
	mountPath                 = "oracle-financials"
	podAddress, domainAddress = "localhost:8443", "localhost:8445"
	clientID, password        = "bench-client", "Bench-Horse-9"
	applicationID             = "bench-application"
	// oracleDelay is the time that the pod and the domain take for each answer.
	oracleDelay = 100 * time.Millisecond
)

// Names have a fixed length, so n is also the integration's place in a round.
func integrationName(n int) string { return fmt.Sprintf("i-%06d", n) }
func userName(n int) string        { return fmt.Sprintf("API_USER_%06d", n) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func save[Result Locks | Traffic | Load | DailyWrites](t *testing.T, result Result) {
	t.Helper()
	if *out != "" {
		text, err := json.Marshal(result)
		must(t, err)
		must(t, os.WriteFile(*out, text, 0o600))
	}
}

// A mount is the engine with a simulated pod and identity domain, all in one bubble of fake time.
type mount struct {
	t       *testing.T
	pod     *oraclesim.Pod
	backend logical.Backend
	storage logical.Storage
	engine  *engine.Client // the agent's client of the mount

	mu      sync.Mutex
	traffic Traffic
	asked   []time.Time // the domain's administrative requests
}

// newMount starts an engine that has a directory and no integrations. The engine reaches Oracle through the result of wrap.
func newMount(t *testing.T, wrap func(*oracle.Client) rotation.Oracle) *mount {
	t.Helper()
	sim, err := pod.New(time.Now, oraclesim.Switches{DomainRateLimit: 50, DomainTokensPerMinute: 1000})
	must(t, err)
	must(t, sim.Domain.AddClient(oraclesim.Client{ID: clientID, Secret: password}))
	m := &mount{t: t, pod: sim}
	m.storage = countingStorage{&logical.InmemStorage{}, m}
	servers := map[string]*memnet.Server{podAddress: m.serveOracle(false), domainAddress: m.serveOracle(true)}
	client := oracle.NewClientWithDialer(func(ctx context.Context, network, address string) (net.Conn, error) {
		return servers[address].Dial(ctx, network, address)
	})

	config := logical.TestBackendConfig()
	config.StorageView, config.Logger = m.storage, hclog.NewNullLogger()
	m.backend, err = backend.New(backend.Options{Oracle: wrap(client)})(t.Context(), config)
	must(t, err)
	must(t, m.backend.Initialize(t.Context(), &logical.InitializationRequest{Storage: m.storage}))
	t.Cleanup(func() {
		m.backend.Cleanup(context.Background())
		time.Sleep(time.Minute) // for the answers that oracleDelay still holds back
		for _, server := range servers {
			server.Close()
		}
	})

	m.engine = engine.New(enginetest.NewVault(t, mountPath, func(ctx context.Context, request *logical.Request) (*logical.Response, error) {
		return enginetest.Serve(ctx, m.backend, m.storage, request)
	}))
	must(t, m.write("config", engine.Fields{"allowed_hosts": "localhost"}))
	must(t, m.write("directories/domain", engine.Fields{
		"type": "identity_domain", "url": "https://" + domainAddress, "client_id": clientID, "client_secret": password,
		"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
	}))

	return m
}

// fill writes verified integrations in random order over an hour, so that their checks fall on every part of a round.
func (m *mount) fill() {
	m.t.Helper()
	m.fillWith(*size, engine.Fields{"directory": "domain"})
}

// fillWith is like fill, for count integrations with the given further fields.
func (m *mount) fillWith(count int, more engine.Fields) {
	m.t.Helper()
	var group errgroup.Group
	for _, n := range rand.New(rand.NewPCG(1, 1)).Perm(count) {
		must(m.t, m.pod.AddUser(oraclesim.User{Name: userName(n), Password: password}))
		fields := engine.Fields{"server_url": "https://" + podAddress, "username": userName(n), "password": password}
		maps.Copy(fields, more)
		group.Go(func() error { return m.write("integrations/"+integrationName(n), fields) })
		time.Sleep(time.Hour / time.Duration(count))
	}

	must(m.t, group.Wait())
}

// addSigner creates the signer fin, and makes the domain trust it.
func (m *mount) addSigner() {
	m.t.Helper()
	domain := m.pod.Domain
	must(m.t, domain.AddApplication(oraclesim.Application{ID: applicationID}))
	must(m.t, m.write("signers/fin", engine.Fields{
		"url": "https://" + domainAddress, "client_id": applicationID, "scope": domain.FusionScope(),
		"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
	}))

	var key struct{ Alias, Certificate string }
	must(m.t, m.engine.Read(m.t.Context(), mountPath, "signers/fin/certificate", nil, &key))
	must(m.t, domain.ImportCertificate(key.Alias, []byte(key.Certificate)))
	must(m.t, domain.AssignCertificate(applicationID, key.Alias, []byte(key.Certificate)))
}

func (m *mount) write(path string, fields engine.Fields) error {
	_, err := m.engine.Write(m.t.Context(), mountPath, path, fields, nil)
	return err
}

// serveOracle serves the pod or the domain, and counts its requests.
func (m *mount) serveOracle(ofDomain bool) *memnet.Server {
	handler := m.pod.Handler(ofDomain, m.t.Context().Done())
	return memnet.Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !ofDomain:
			m.count(&m.traffic.PodRequests)
		case strings.HasPrefix(r.URL.Path, "/oauth2/"):
			m.count(&m.traffic.ClientLogins)
		case strings.HasPrefix(r.URL.Path, "/admin/v1/Users"):
			m.count(&m.traffic.LookUps)
		}

		if ofDomain && strings.HasPrefix(r.URL.Path, "/admin/") {
			m.mu.Lock()
			m.asked = append(m.asked, time.Now())
			m.mu.Unlock()
		}

		time.Sleep(oracleDelay)
		handler.ServeHTTP(w, r)
	}))
}

func (m *mount) count(counter *int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	*counter++
}

// takeTraffic returns the traffic since the last call.
func (m *mount) takeTraffic() Traffic {
	m.mu.Lock()
	defer m.mu.Unlock()
	taken := m.traffic
	m.traffic = Traffic{}
	return taken
}

// takeAsked returns the times of the domain's administrative requests since the last call.
func (m *mount) takeAsked() []time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	taken := m.asked
	m.asked = nil
	return taken
}

// countingStorage adds its writes to the traffic of a mount.
type countingStorage struct {
	logical.Storage
	mount *mount
}

func (s countingStorage) Put(ctx context.Context, entry *logical.StorageEntry) error {
	var ledger struct{ Account string }
	if strings.HasPrefix(entry.Key, "ledger/") && entry.DecodeJSON(&ledger) == nil && strings.Contains(ledger.Account, clientID) {
		s.mount.count(&s.mount.traffic.DirectoryWrites)
	} else {
		s.mount.count(&s.mount.traffic.OtherWrites)
	}
	if folder, _, _ := strings.Cut(entry.Key, "/"); folder == "health" || folder == "signer" {
		s.mount.count(&s.mount.traffic.ServiceWrites)
	}
	return s.Storage.Put(ctx, entry)
}

func (s countingStorage) Delete(ctx context.Context, key string) error {
	s.mount.count(&s.mount.traffic.OtherWrites)
	return s.Storage.Delete(ctx, key)
}
