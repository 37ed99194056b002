package chart_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

// release is an installation of the chart, with the text of its values.
type release struct{ name, namespace, values string }

// configMaps is a cluster in which Helm's lookup finds these objects.
type configMaps []runtime.Object

func (c configMaps) GetClientFor(_, _ string) (dynamic.NamespaceableResourceInterface, bool, error) {
	return fake.NewSimpleDynamicClient(scheme.Scheme, c...).Resource(schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}), true, nil
}

// install returns the release's ConfigMap and notes.
func (r release) install(t *testing.T, cluster configMaps) (*corev1.ConfigMap, string) {
	t.Helper()
	loaded := loadChart(t)
	all, err := chartutil.ToRenderValues(loaded, values(t, r.values), chartutil.ReleaseOptions{Name: r.name, Namespace: r.namespace}, nil)
	if err != nil {
		t.Fatal(err)
	}
	files, err := engine.RenderWithClientProvider(loaded, all, cluster)
	if err != nil {
		t.Fatal(err)
	}

	configMap := decodeInto(t, files[loaded.Name()+"/templates/configmap.yaml"], &corev1.ConfigMap{})
	configMap.Namespace = r.namespace
	return configMap, files[loaded.Name()+"/templates/NOTES.txt"]
}

// roleIn returns the Vault role with which the agent logs in.
func roleIn(t *testing.T, text string) string {
	t.Helper()
	var config struct {
		Vault struct{ Auth struct{ Role string } }
	}
	if err := yaml.Unmarshal([]byte(text), &config); err != nil {
		t.Fatal(err)
	}
	return config.Vault.Auth.Role
}

func TestRoleIsNamedAfterReleaseUnlessInstalledWithTheCommonOne(t *testing.T) {
	const common = "oracle-financials-agent"
	earlier, _ := release{"prod", "monitoring", "config: {vault: {auth: {role: " + common + "}}}"}.install(t, nil)
	chosen, _ := release{"dev", "monitoring", "config: {vault: {auth: {role: chosen}}}"}.install(t, nil)

	for r, want := range map[release]string{
		{common, "monitoring", ""}:                                     common,
		{"test", "monitoring", ""}:                                     "test-" + common,
		{"prod", "monitoring", ""}:                                     common,
		{"prod", "elsewhere", ""}:                                      "prod-" + common,
		{"prod", "monitoring", "config: {vault: {auth: {role: own}}}"}: "own",
		{"dev", "monitoring", ""}:                                      "dev-" + common,
	} {
		configMap, notes := r.install(t, configMaps{earlier, chosen})
		if got := roleIn(t, configMap.Data["config.yaml"]); got != want || !strings.Contains(notes, "/role/"+want+" ") {
			t.Errorf("%v logs in as %s, want %s, also in the notes:\n%s", r, got, want, notes)
		}
	}
}

// programs stands in for the two programs of the notes. Its Vault is the working folder, with a file for each policy and role.
const programs = `
oracle-financials-agent() { shift; while [ $# -gt 0 ]; do echo "path \"$2/report\" {}"; shift 2; done; }
vault() {
	case "$1 $2" in
	"policy read") cat "policy-$3" ;;
	"policy write") if [ "$4" = - ]; then cat; else echo "$4"; fi > "policy-$3" ;;
	"read -format=table") printf '[%s]' "$(sed -n "s/^${3#-field=}=//p" "$4")" ;;
	read*) cat "$2" ;;
	write*) mkdir -p "${2%/*}" && printf '%s\n' "${@:3}" > "$2" ;;
	esac
}
`

// vault is the folder in which programs keeps what was written.
type vault string

// enter runs commands, and reports whether they succeed without a complaint.
func (v vault) enter(t *testing.T, commands string) bool {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-e", "-c", programs+commands)
	cmd.Dir = string(v)
	out, err := cmd.CombinedOutput()
	if (err != nil) != (len(out) > 0) {
		t.Errorf("the commands end with %v, and print %q", err, out)
	}
	return err == nil
}

// follow enters the commands for Vault in the release's notes.
func (v vault) follow(t *testing.T, r release) bool {
	t.Helper()
	_, notes := r.install(t, nil)
	return v.enter(t, strings.Join(regexp.MustCompile(`(?m)^ +vault (.*\\\n)*.*\n`).FindAllString(notes, -1), ""))
}

// contents returns the policies and roles.
func (v vault) contents(t *testing.T) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := fs.WalkDir(os.DirFS(string(v)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			all[name] = read(t, filepath.Join(string(v), name))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestNotesOfSecondReleaseLeaveTheFirstAlone(t *testing.T) {
	prod := release{"prod", "monitoring", "config: {mounts: [erp]}"}
	for name, c := range map[string]struct {
		second release
		fits   bool
		added  int
	}{
		"the same again":             {prod, true, 0},
		"another name":               {release{"test", "monitoring", "config: {mounts: [erp-test, erp-dev]}"}, true, 2},
		"another namespace":          {release{"prod", "test", "config: {mounts: [erp]}"}, false, 0},
		"another namespace and role": {release{"prod", "test", "config: {mounts: [erp-test], vault: {auth: {role: test}}}"}, true, 2},
		"another cluster":            {release{"prod", "monitoring", "config: {mounts: [erp-test], vault: {auth: {mount: test}}}"}, false, 0},
		"another account":            {release{"prod", "monitoring", "config: {mounts: [erp]}\nserviceAccount: {name: x}"}, false, 0},
		"a mount more":               {release{"prod", "monitoring", "config: {mounts: [erp, erp-test]}"}, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			v := vault(t.TempDir())
			if !v.follow(t, prod) {
				t.Fatal("the commands of the first release fail")
			}
			before := v.contents(t)

			if got := v.follow(t, c.second); got != c.fits {
				t.Errorf("the commands succeed: %t, want %t", got, c.fits)
			}
			after := v.contents(t)
			if len(after) != len(before)+c.added {
				t.Errorf("Vault has %q, want %d more than %q", sortedKeys(after), c.added, sortedKeys(before))
			}
			for name, want := range before {
				if diff := cmp.Diff(want, after[name]); diff != "" {
					t.Errorf("%s has changed:\n%s", name, diff)
				}
			}
		})
	}
}

func TestSecondSidecarLeavesTheFirstAlone(t *testing.T) {
	example := read(t, sidecarFile)
	var commands string
	for _, line := range regexp.MustCompile(`(?m)^#   (.*\n)`).FindAllStringSubmatch(example, -1) {
		commands += line[1]
	}

	v := vault(t.TempDir())
	if !v.enter(t, commands) || !v.enter(t, strings.ReplaceAll(commands, "journal-import", "invoices")) {
		t.Error("the commands fail for one of two applications")
	}
	if v.enter(t, strings.ReplaceAll(commands, "names=journal-import", "names=other")) {
		t.Error("the commands succeed for a name that is taken")
	}

	configMap := decodeInto(t, strings.Split(example, "\n---\n")[1], &corev1.ConfigMap{})
	if role := v.contents(t)["auth/kubernetes/role/"+roleIn(t, configMap.Data["agent.yaml"])]; !strings.Contains(role, "names=journal-import\n") {
		t.Errorf("the first proxy's role is %q", role)
	}
}

func TestNotesSayThatAlertsNeedAScrape(t *testing.T) {
	const alerts = "prometheusRule: {enabled: true}\n"
	for with, want := range map[string]bool{alerts: true, alerts + "serviceMonitor: {enabled: true}": false} {
		if got := strings.Contains(rendered(t, with)["NOTES.txt"], "serviceMonitor.enabled"); got != want {
			t.Errorf("with %q, the notes name serviceMonitor: %t, want %t", with, got, want)
		}
	}
}
