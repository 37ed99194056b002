//go:build sim

package installation_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
)

const (
	mountPath = "oracle-financials"

	day = 24 * time.Hour

	podURL, domainURL, otherURL = "https://localhost:8443", "https://localhost:8445", "https://localhost:8447"
	movedURL, refusingURL       = "https://localhost:8449", "https://localhost:8451"
	adminUser, firstPassword    = "ADMIN", "First-Horse-1"

	read  logical.Operation = logical.ReadOperation
	write logical.Operation = logical.UpdateOperation
	patch logical.Operation = logical.PatchOperation
)

type fields = map[string]any

var names = []string{"ap", "gl"}

func usersOf(name string) []string {
	return []string{"API_" + strings.ToUpper(name), "API_" + strings.ToUpper(name) + "_B"}
}

// A world is a mount, a simulated Oracle, applications and people, all in one bubble of fake time.
type world struct {
	story
	t       *testing.T
	rand    *rand.Rand
	began   time.Time
	pod     *oraclesim.Pod
	podURL  string // the pod's current address
	servers map[string]*memnet.Server
	http    *http.Client
	apps    []*application
	steps   []string

	period                  time.Duration     // the check period
	tried                   map[string]int    // advice that was followed since everything last worked
	commandsRun, actionsRun int               // how many commands of the advice operators have run, and how many of them were an action
	byHand                  map[string]int    // how many passwords operators have set in Oracle, by integration
	known                   map[string]string // the last password that a person has set and noted, by user
	otherLocks              map[string]int    // the locks that the product has not caused, by user
	unguardedFailure        map[string]bool   // the users whose last login by an ordinary program was refused
	advised                 map[string]bool   // the users that a person is repairing as a message says
	mistyped                bool              // the last password that a person entered was wrong
	lastOutage              time.Time         // when the last outage or move of the pod ended
	lastUnlock              time.Time         // when a person last unlocked a user on advice
	lastRestore             time.Time         // when a person last restored a snapshot
	unattended              bool              // the schedule got no warning, so no operator is needed
	retired                 string            // an integration whose users stay disabled

	clients map[string]*oauthClient // by integration; empty without client secrets

	firstWrites      map[string]fields // by integration
	playbookRuns     int
	playbookRefusals map[string]int // the failed logins that runPlaybook has caused, by integration

	vault        *enginetest.Vault
	personsVault *enginetest.Vault // allows only what the shipped policies do

	mail, pager   inbox         // the receivers for everything and for critical messages
	written       chan struct{} // signals that the engine has tried to write
	ignoresSigner bool          // operators do not act on messages about the signer

	mu       sync.Mutex
	backend  logical.Backend
	storage  *mounttest.Storage
	down     string   // the address that refuses connections
	shutOut  bool     // the pod answers 401 to Vault, and serves everybody else
	received []string // what the server at otherURL has received
}

func newWorld(t *testing.T, s story) *world {
	time.Sleep(time.Until(time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)))
	w := &world{
		story: s, t: t, rand: rand.New(rand.NewPCG(s.seed, s.checksum())), began: time.Now(),
		podURL: podURL, period: day, byHand: map[string]int{}, tried: map[string]int{}, otherLocks: map[string]int{},
		known: map[string]string{}, unguardedFailure: map[string]bool{}, advised: map[string]bool{}, written: make(chan struct{}, 1),
		firstWrites: map[string]fields{}, playbookRefusals: map[string]int{}, clients: map[string]*oauthClient{},
	}

	var err error
	w.pod, err = pod.New(time.Now, oraclesim.Switches{
		DomainRateLimit: 40, DomainTokensPerMinute: 1000, PartnerCertificateLimit: 20,
		ConsoleReplacesCertificate: pick(w, true, false),
	})
	w.must(err)

	w.servers = map[string]*memnet.Server{
		podURL: memnet.Serve(w.pod.Handler(false, t.Context().Done())), domainURL: memnet.Serve(w.pod.Handler(true, t.Context().Done())),
		otherURL: memnet.Serve(http.HandlerFunc(w.record)), movedURL: memnet.Serve(w.pod.Handler(false, t.Context().Done())),
		refusingURL: memnet.Serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })),
	}

	w.http = &http.Client{
		Transport: &http.Transport{DialTLSContext: w.dial, DisableKeepAlives: true}, Timeout: time.Minute,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	w.vault = enginetest.NewVault(t, mountPath, w.serve)
	w.personsVault = enginetest.NewVault(t, mountPath, w.servePerson)
	w.start(mounttest.NewStorage(nil, nil))
	w.startAgent()
	t.Cleanup(func() {
		w.backend.Cleanup(context.Background())
		for _, server := range w.servers {
			server.Close()
		}
		time.Sleep(time.Hour)
	})

	return w
}

func (w *world) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func (w *world) dial(ctx context.Context, network, address string) (net.Conn, error) {
	var down bool
	address = "https://" + address
	w.locked(func() { down = w.down == address })
	if down || w.pod.DropsConnection(address == domainURL) {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	return w.servers[address].Dial(ctx, network, address)
}

func (w *world) dialAsVault(ctx context.Context, network, address string) (net.Conn, error) {
	w.locked(func() {
		if w.shutOut && "https://"+address != domainURL {
			address = strings.TrimPrefix(refusingURL, "https://")
		}
	})
	return w.dial(ctx, network, address)
}

func (w *world) record(response http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.locked(func() { w.received = append(w.received, r.Header.Get("Authorization"), string(body)) })
	response.Header().Set("Content-Type", "application/json")
	fmt.Fprint(response, `{"items":[{"LedgerId":1}],"count":1}`)
}

func (w *world) newBackend(s *mounttest.Storage) logical.Backend {
	config := logical.TestBackendConfig()
	config.StorageView, config.Logger = watchedStorage{s, w.written}, hclog.NewNullLogger()
	client := oracle.NewClientWithDialer(w.dialAsVault)
	client.NoJitter = true // the seed would not decide that jitter
	b, err := backend.New(backend.Options{Oracle: client, Jitter: func() float64 { return 1 }})(w.t.Context(), config)
	w.must(err)
	return b
}

func (w *world) initialize(b logical.Backend, s *mounttest.Storage) {
	w.must(b.Initialize(context.Background(), &logical.InitializationRequest{Storage: s}))
}

// start makes a new process the active one, and then stops the previous one.
func (w *world) start(s *mounttest.Storage) {
	b, previous := w.newBackend(s), w.backend
	w.locked(func() { w.backend, w.storage = b, s })
	w.initialize(b, s)
	if previous != nil {
		previous.Cleanup(context.Background())
	}
}

func (w *world) copyOf(s *mounttest.Storage) *mounttest.Storage {
	ctx, copied := w.t.Context(), mounttest.NewStorage(nil, nil)
	w.must(logical.ScanView(ctx, s, func(key string) {
		if entry, _ := s.Get(ctx, key); entry != nil {
			w.must(copied.Put(ctx, entry))
		}
	}))
	return copied
}

// serve passes a request to the active process.
func (w *world) serve(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	w.mu.Lock()
	b := w.backend
	storage := w.storage
	w.mu.Unlock()
	return enginetest.Serve(ctx, b, storage, request)
}

func (w *world) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	w.pod.ForgetRequests()
}

func (w *world) switches(change func(*oraclesim.Switches)) {
	s := w.pod.Switches()
	change(&s)
	w.must(w.pod.SetSwitches(s))
}

func (w *world) note(format string, values ...any) {
	step := strings.Join(strings.Fields(fmt.Sprintf(format, values...)), " ")
	w.steps = append(w.steps, fmt.Sprintf("%s %.300s", time.Now().UTC().Format("2006-01-02 15:04"), step))
}

func (w *world) fail(format string, values ...any) {
	w.t.Fatalf("%s, at %s; the last steps:\n%s", fmt.Sprintf(format, values...),
		time.Now().UTC().Format(time.DateTime), strings.Join(w.steps[max(0, len(w.steps)-40):], "\n"))
}

func (w *world) must(err error) {
	if err != nil {
		w.fail("%v", err)
	}
}

func pick[T any](w *world, options ...T) T { return options[w.rand.IntN(len(options))] }
