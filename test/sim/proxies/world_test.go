package proxies_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/proxy"
	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
)

const (
	podURL, domainURL          = "https://localhost:8443", "https://localhost:8445"
	user, admin, firstPassword = "API_GL", "ADMIN", "First-Horse-1"
	standby                    = "API_GL_2"
	mistyped                   = "Mistyped-Horse-2"
)

type fields = map[string]any

// A world is the engine, the replicas and the simulator of one story, in one bubble of fake time.
type world struct {
	setup
	t         *testing.T
	began     time.Time
	pod       *oraclesim.Pod
	simulator http.Handler
	dial      oracle.Dialer // the engine's dialer
	vault     *enginetest.Vault
	storage   logical.InmemStorage
	busy      sync.WaitGroup // programs and operators
	changed   string         // the user whose password was last set outside Vault
	password  string         // that password

	mu          sync.Mutex
	engine      logical.Backend // nil while Vault is down
	vaultHangs  bool
	vaultUp     time.Time // when Vault last started
	running     []*replica
	disturbance step
	calls       []*call
	visits      []*visit
	refusals    []*visit // of passwords, in the order in which the pod counted them
	paused      bool     // checks are paused
	invalid     bool     // the password was changed outside Vault, or a rotation was not completed
	log         []string
	result
}

// A replica is one process with a proxy or with package client. A restart makes a new one.
type replica struct {
	world     *world
	index     int
	transport http.RoundTripper // for programs
	alive     context.Context
	stop      context.CancelFunc

	// These are guarded by world.mu.
	user     string
	expires  time.Time // of the last token that Vault served
	password string    // the last one that Vault served, or "" if it said not to send it
	rotating bool      // Vault last said that the password is being replaced
}

func newWorld(t *testing.T, s setup) *world {
	time.Sleep(time.Until(time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)))
	w := &world{setup: s, t: t, began: time.Now(), running: make([]*replica, s.replicas)}
	var err error
	w.pod, err = pod.New(time.Now, oraclesim.Switches{PasswordDelay: s.passwordDelay})
	mounttest.Must(t, err)

	mounttest.Must(t, errors.Join(
		w.pod.AddUser(oraclesim.User{Name: user, Password: firstPassword}),
		w.pod.AddUser(oraclesim.User{Name: standby, Password: firstPassword}),
		w.pod.AddUser(oraclesim.User{Name: admin, Password: firstPassword, IdentityAdmin: true}),
		w.pod.Domain.AddClient(oraclesim.Client{ID: "client", Secret: firstPassword})))

	w.simulator = w.pod.Handler(false, nil)
	servers := map[string]*memnet.Server{podURL: memnet.Serve(w.front(nil)), domainURL: memnet.Serve(w.pod.Handler(true, nil))}
	w.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		return servers["https://"+address].DialBuffered(ctx, network, address)
	}
	t.Cleanup(func() {
		w.stopVault(false)
		servers[podURL].Close()
		servers[domainURL].Close()
		time.Sleep(time.Hour)
	})

	w.vault = enginetest.NewVault(t, "m", w.serve)
	w.startVault()
	w.install()
	w.locked(func() { w.began, w.visits, w.refusals = time.Now(), nil, nil }) // the logins of the trial rotation excuse nothing
	for i := range s.replicas {
		w.startReplica(i)
	}
	return w
}

func (w *world) install() {
	write := func(path string, data fields) {
		_, err := w.vault.Request(w.t.Context(), logical.UpdateOperation, path, data)
		mounttest.Must(w.t, err)
	}
	write("config", fields{"allowed_hosts": "localhost"})
	write("policies/default", fields{"check_period": w.checkPeriod})

	integration := fields{"server_url": podURL, "username": user, "password": firstPassword, "modules": "GL", "directory": "d"}
	switch w.directory {
	case "fusion":
		write("directories/d", fields{
			"type": w.directory, "url": podURL, "username": admin, "password": firstPassword, "allowed_usernames": "API_*",
		})

	case "identity_domain":
		write("directories/d", fields{
			"type": w.directory, "url": domainURL, "client_id": "client", "client_secret": firstPassword,
			"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
		})

	default:
		delete(integration, "directory")
	}

	if w.pair {
		integration["standby_username"], integration["standby_password"] = standby, firstPassword
	}

	if w.tokens {
		write("signers/s", fields{
			"url": domainURL, "client_id": "application", "scope": w.pod.Domain.FusionScope(),
			"allowed_usernames": "API_*", "allowed_server_hosts": "localhost",
		})
		key := w.read("signers/s/certificate")
		alias, certificate := key["alias"].(string), []byte(key["certificate"].(string))
		mounttest.Must(w.t, errors.Join(
			w.pod.Domain.AddApplication(oraclesim.Application{ID: "application"}),
			w.pod.Domain.ImportCertificate(alias, certificate),
			w.pod.Domain.AssignCertificate("application", alias, certificate)))

		integration["signer"] = "s"
	}

	write("integrations/gl", integration)
	if w.rotatedBefore {
		write("rotate/gl", nil)
		w.idle(2 * time.Hour) // if the pod refused a standby's new password, the engine tries again after unlock_delay
	}
	if w.rotationPeriod != "" {
		write("policies/default", fields{"rotation_period": w.rotationPeriod})
	}
}

func (w *world) read(path string) fields {
	secret, err := w.vault.Request(w.t.Context(), logical.ReadOperation, path, nil)
	mounttest.Must(w.t, err)
	return secret.Data
}

// stored returns the current user and its password in Vault.
func (w *world) stored() (name, password string) {
	secret, err := w.vault.Request(w.t.Context(), logical.ReadOperation, "creds/gl", fields{"watch": true})
	mounttest.Must(w.t, err)
	return secret.Data["username"].(string), secret.Data["password"].(string)
}

func (w *world) locked(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func (w *world) note(format string, values ...any) {
	text := strings.TrimRight(fmt.Sprintf(format, values...), " \n")
	w.locked(func() { w.log = append(w.log, fmt.Sprintf("%10.3fs %s", time.Since(w.began).Seconds(), text)) })
}

func (w *world) startVault() {
	if w.engine != nil {
		return
	}
	c := logical.TestBackendConfig()
	c.StorageView, c.Logger = &w.storage, hclog.NewNullLogger()
	options := backend.Options{Oracle: oracle.NewClientWithDialer(w.dial), Jitter: func() float64 { return 1 }}
	b, err := backend.New(options)(w.t.Context(), c)
	mounttest.Must(w.t, err)
	mounttest.Must(w.t, b.Initialize(context.Background(), &logical.InitializationRequest{Storage: &w.storage}))
	w.locked(func() { w.engine, w.vaultHangs, w.vaultUp = b, false, time.Now() })
}

func (w *world) stopVault(hangs bool) {
	b := w.engine
	w.locked(func() { w.engine, w.vaultHangs = nil, hangs })
	if b != nil {
		b.Cleanup(context.Background())
	}
}

// serve passes a request to the engine. There is no response if Vault is down, or stops during the request.
func (w *world) serve(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	var b logical.Backend
	var hangs bool
	w.locked(func() { b, hangs = w.engine, w.vaultHangs })
	if hangs {
		sleep(ctx, time.Minute)
	}
	if b == nil {
		return nil, enginetest.ErrNoResponse
	}

	response, err := enginetest.Serve(ctx, b, &w.storage, request)

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.engine != b {
		return nil, enginetest.ErrNoResponse
	}
	return response, err
}

// operate makes an operator's request, and notes its result.
func (w *world) operate(operation logical.Operation, path string, data fields) (fields, error) {
	secret, err := w.vault.Request(w.t.Context(), operation, path, data)
	if refusal := new(api.ResponseError); errors.As(err, &refusal) {
		err = errors.New(refusal.Errors[0])
	}
	if err != nil {
		w.note("  %s %s: %v", operation, path, err)
		return nil, err
	}
	reason, _ := secret.Data["reason"].(string)
	w.note("  %s %s: done  %s", operation, path, reason)
	return secret.Data, nil
}

// startReplica starts a replica, and kills the one that it replaces.
func (w *world) startReplica(index int) {
	r := &replica{world: w, index: index}
	r.alive, r.stop = context.WithCancel(w.t.Context())
	front := memnet.Serve(w.front(r))
	context.AfterFunc(r.alive, front.Close)
	limit := w.maxInFlight

	var err error
	if w.direct {
		base := http.DefaultTransport.(*http.Transport).Clone()
		base.DialTLSContext = front.DialBuffered
		r.transport, err = client.New(client.Options{
			Vault: r, Path: "m/token/gl", Fallback: "m/creds/gl", Base: base, MaxInFlight: limit, Watch: w.watch,
		})
	} else {
		r.transport, err = r.serveProxy(front, limit)
	}
	mounttest.Must(w.t, err)

	w.locked(func() {
		if old := w.running[index]; old != nil {
			old.stop()
		}
		w.running[index] = r
	})
}

func (r *replica) serveProxy(front *memnet.Server, limit int) (http.RoundTripper, error) {
	transport := proxy.NewTransport(nil)
	transport.DialTLSContext = front.DialBuffered

	p, err := proxy.New(proxy.Options{
		Config: config.Proxy{Mount: "m", Integration: "gl", MaxInFlight: limit}, Vault: r, Transport: transport, Log: hclog.NewNullLogger(),
		OnResult: func(result proxy.Result) {
			if result == proxy.Refused {
				r.world.judgeRefused(r)
			}
		},
	})

	server := memnet.Serve(p)
	context.AfterFunc(r.alive, server.Close)
	return &http.Transport{DialTLSContext: server.DialBuffered, DisableKeepAlives: true}, err
}

func (r *replica) ReadWithContext(ctx context.Context, path string) (*api.Secret, error) {
	return r.ReadWithDataWithContext(ctx, path, nil)
}

func (r *replica) ReadWithDataWithContext(ctx context.Context, path string, arguments map[string][]string) (*api.Secret, error) {
	if r.alive.Err() != nil {
		return nil, r.alive.Err()
	}

	w := r.world
	began := time.Now()
	secret, err := w.vault.API.Logical().ReadWithDataWithContext(ctx, path, arguments)
	if secret != nil {
		w.locked(func() {
			r.user, _ = secret.Data["username"].(string)
			r.expires, _ = time.Parse(time.RFC3339, fmt.Sprint(secret.Data["expires_time"]))
			state := secret.Data["password_state"]
			r.password, r.rotating = "", state == "rotating" || state == "replaced"
			if state == "usable" || state == "verified" {
				r.password, _ = secret.Data["password"].(string)
			}

			if arguments["refused_logins"] != nil {
				for _, v := range w.visits { // the engine takes no report about a pair's previous user
					v.reported = v.reported || (v.from == r && !v.began.After(began) && v.user == secret.Data["username"])
				}
			}
		})
	}

	return secret, err
}

func (r *replica) String() string {
	if r == nil {
		return "the engine"
	}
	return fmt.Sprint("replica ", r.index)
}
