//go:build e2e

package engine_test

import (
	"context"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// podPluginDir is the plugin directory in a Vault pod.
const podPluginDir = "/vault/plugins"

// kubectl answers the two commands that the manual uses. A Vault pod's name is the plugin directory of its node.
const kubectl = `kubectl() {
	case $3 in
	get) echo "$PODS" ;;
	exec) "$8" "$4${9#` + podPluginDir + `}" ;;
	esac
}
`

// TestUpgradeByImages follows the manual for Kubernetes on three Raft nodes. The source of the images is deleted first.
func TestUpgradeByImages(t *testing.T) {
	t.Parallel()
	clone := newGitShell(t)
	clone.run("git clone -q https://git.example.com/team/oracle-financials.git .")
	older, newer := buildImage(t, clone, "v1.0.0"), buildImage(t, clone, "v1.1.0")
	e2etest.MustDo(t, os.RemoveAll(clone.dir))
	tune, pin := shellBlocks(t, platformsPage, "Upgrade in Kubernetes")[0], shellBlocks(t, upgradePage, "A pinned version")[0]
	deregister := shellBlocks(t, upgradePage, "Deregister a version")[0]

	for name, switchVersion := range map[string]string{"tuned": tune, "pinned": pin} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if testing.Short() && name == "pinned" {
				t.Skip("it repeats the upgrade with one other command")
			}
			set := installImage(t, older)
			set.run(older, switchVersion) // creates the pin, if there is to be one
			reads := set.startApplication()

			pods := set.standbysFirst()
			set.replace(pods[:1], older, newer)
			newer.runInitContainer(t, set.active().PluginDir()) // Vault itself looks for the file only here
			if set.register(newer) {
				t.Fatal("the new version was registered although a standby lacks its file")
			}
			set.replace(pods[1:], older, newer)
			set.wantServing(older, reads)

			if !set.register(newer) {
				t.Fatal("the new version was not registered")
			}
			set.run(newer, switchVersion)
			set.wantServing(newer, reads)

			for _, old := range []image{newer, older} { // the first is a mistake, which must change nothing
				set.run(newer, "UNUSED="+old.version+"\n"+deregister)
			}
			catalog := strings.Fields(set.run(newer, "vault plugin list secret"))
			if slices.Contains(catalog, older.version) || !slices.Contains(catalog, newer.version) {
				t.Fatalf("the catalog has %v, want only the new version", catalog)
			}
			set.replace(set.standbysFirst(), newer)
			set.wantServing(newer, reads)
			set.mount().Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 3})
			t.Logf("%d reads were answered, and %d failed otherwise than by a missing mount", reads.answered.Load(), reads.failed.Load())
			if n := reads.missing.Load(); n > 0 {
				t.Errorf("%d reads found the mount missing", n)
			}
		})
	}

	// This shows that the application notices a missing mount, and that the manual's repairs work.
	t.Run("changed tag and deregistered version", func(t *testing.T) {
		t.Parallel()
		set := installImage(t, older)
		reads := set.startApplication()
		set.replace(set.standbysFirst(), newer)
		e2etest.Await(t, "a read that finds no mount", func() bool { return reads.missing.Load() > 0 })
		set.replace(set.standbysFirst(), older, newer)
		set.wantServing(older, reads)

		set.run(older, `vault plugin deregister -version="$VERSION" secret vault-plugin-secrets-oracle-financials`)
		e2etest.MustDo(t, set.active().StepDown(t.Context()))
		set.mount().Read("info").Want(http.StatusNotFound)
		set.register(older)
		e2etest.MustDo(t, set.active().StepDown(t.Context()))
		set.wantServing(older, reads)
		set.mount().Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "credential_version": 3})
	})
}

// statefulSet is a Raft cluster whose nodes stand for the Vault pods of HashiCorp's chart.
type statefulSet struct {
	t       *testing.T
	cluster *vaultdev.Cluster
}

// installImage starts three nodes, installs the plugin as the manual says, and runs the main job, which leaves the integration "gl".
func installImage(t *testing.T, img image) statefulSet {
	t.Helper()
	cluster, err := vaultdev.StartCluster(t.Context(), vaultdev.Options{}, 3)
	e2etest.MustDo(t, err)
	t.Cleanup(func() {
		e2etest.KeepLogs(t, cluster.Nodes())
		e2etest.MustDo(t, cluster.Close())
	})
	for _, node := range cluster.Nodes() {
		img.runInitContainer(t, node.PluginDir())
	}

	set := statefulSet{t, cluster}
	set.run(img, strings.Join(shellBlocks(t, platformsPage, "Vault in Kubernetes")[2:], ""))
	wantMainJob(t, set.active(), imageCommit)
	return set
}

// register runs the manual's registration, and reports whether it succeeded.
func (s statefulSet) register(img image) bool {
	s.t.Helper()
	output := s.run(img, "set +e\n"+shellBlocks(s.t, platformsPage, "Vault in Kubernetes")[2]+`echo "exit $?"`)
	s.t.Log(output)
	return strings.HasSuffix(output, "exit 0")
}

// run runs commands of the manual with the image's version as VERSION, and returns their output.
func (s statefulSet) run(img image, commands string) string {
	s.t.Helper()
	var pods []string
	for _, node := range s.cluster.Nodes() {
		pods = append(pods, node.PluginDir())
	}
	active := s.active()
	return shell{s.t, s.t.TempDir(), []string{
		"PATH=" + programs(s.t, "vault", "sha256sum", "cut", "sort"), "HOME=" + s.t.TempDir(), "PODS=" + strings.Join(pods, "\n"),
		"VAULT_ADDR=" + active.Address(), "VAULT_TOKEN=" + active.RootToken(), "VERSION=" + img.version,
	}}.run(kubectl + commands)
}

// active waits until the cluster is healthy, and returns its active node.
func (s statefulSet) active() *vaultdev.Server {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), e2etest.WaitLimit)
	defer cancel()
	active, err := s.cluster.AwaitHealthy(ctx)
	e2etest.MustDo(s.t, err)
	return active
}

func (s statefulSet) mount() e2etest.Mount {
	return e2etest.Mount{T: s.t, Client: s.active().Client(), Path: "oracle-financials"}
}

func (s statefulSet) standbysFirst() []*vaultdev.Server {
	active := s.active()
	return append(slices.DeleteFunc(slices.Clone(s.cluster.Nodes()), func(node *vaultdev.Server) bool { return node == active }), active)
}

// replace does to each node what deleting its pod does: Vault stops, and starts with a new volume that the init containers have filled.
// An active node stays down until another has taken over.
func (s statefulSet) replace(nodes []*vaultdev.Server, images ...image) {
	s.t.Helper()
	for _, node := range nodes {
		e2etest.MustDo(s.t, syscall.Kill(node.PID(), syscall.SIGTERM))
		select {
		case <-node.Exited():
		case <-time.After(10 * time.Second): // the chart's terminationGracePeriodSeconds
			e2etest.MustDo(s.t, node.Kill())
		}

		e2etest.MustDo(s.t, os.RemoveAll(node.PluginDir()))
		e2etest.MustDo(s.t, os.Mkdir(node.PluginDir(), 0o700))
		for _, img := range images {
			img.runInitContainer(s.t, node.PluginDir())
		}

		e2etest.Await(s.t, "an active node", func() bool { return s.cluster.Active(s.t.Context()) != nil })
		e2etest.MustDo(s.t, node.Restart(s.t.Context()))
		s.active()
	}
}

// wantServing checks that the mount runs the image's version, and that the application gets its password.
func (s statefulSet) wantServing(img image, reads *readCounts) {
	s.t.Helper()
	s.mount().Read("info").Want(http.StatusOK).Has(e2etest.Fields{"version": img.version})
	before := reads.answered.Load()
	e2etest.Await(s.t, "the application's reads", func() bool { return reads.answered.Load() > before+10 })
}

// readCounts counts an application's reads by their result. A read fails if its node is down or no node is active.
type readCounts struct{ answered, missing, failed atomic.Int64 }

// startApplication reads creds/gl from every node until the test ends, with the shipped policy and without retries.
func (s statefulSet) startApplication() *readCounts {
	ctx, m := s.t.Context(), s.mount()
	token := m.Token(e2etest.ApplicationPolicy, true)
	read := func(ctx context.Context, c *api.Logical, path string) error {
		_, err := c.ReadWithContext(ctx, path)
		return err
	}

	var reads readCounts
	var readers sync.WaitGroup
	s.t.Cleanup(readers.Wait)
	for _, node := range s.cluster.Nodes() {
		application := m.On(node).WithToken(token)
		readers.Go(func() {
			for ctx.Err() == nil {
				switch got, _ := application.Try(ctx, "read", "creds/gl", read); {
				case got.Status == http.StatusOK && got.Data["password"] != nil:
					reads.answered.Add(1)
				case got.Status == http.StatusNotFound:
					reads.missing.Add(1)
				default:
					reads.failed.Add(1)
				}

				e2etest.Pause(s.t, 30*time.Millisecond)
			}
		})
	}

	return &reads
}
