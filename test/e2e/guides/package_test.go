//go:build e2e

package guides_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/ports"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// TestTutorialFromPackage follows the pages of a package from unpacking to uninstalling. The source from which it was built is deleted
// first, and the reader has only Vault and a few standard programs.
func TestTutorialFromPackage(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	putPackage(t, home)
	env := append(ownVault(), "HOME="+home, "PATH="+standardPrograms(t), anyPagePort)
	first := newTerminal(t, home, env)
	for _, commands := range blocksUnder(t, filepath.Join(root, installPage), "Unpack a package") {
		first.enter(commands)
	}
	page := filepath.Join(home, installPage)
	second := newTerminal(t, home, env)
	inbox := startPractice(first, second, page)
	second.enter(blocksUnder(t, page, "Register the plugin")[0])

	podTest := blocksUnder(t, filepath.Join(home, "docs/pod-test.md"), "Run it")[0]
	podTest.text = strings.NewReplacer(
		"https://abcd-test.fa.us2.oraclecloud.com", `"$POD_URL" --ca-cert "$CA"`, "API_USER", "TEST_USER --password-file password.txt",
	).Replace(podTest.text)
	if strings.Contains(podTest.text, "oraclecloud.com") {
		t.Fatalf("the simulator does not replace the pod in:\n%s", podTest.text)
	}
	second.enter(podTest)
	version := strings.TrimSpace(second.enter(block{text: "vault read -field=version oracle-financials/info"}))
	report := second.enter(block{text: "cat pod.md"})
	if !strings.Contains(report, "| agrees | `survey` |") || !strings.Contains(report, " "+version+"`") {
		t.Errorf("the pod test's report lacks the engine's own check, or the plugin's version %s", version)
	}

	second.followTutorial(parseBlocks(textFrom(t, filepath.Join(home, tutorialPage), "2. Allow the hosts")), inbox)

	second.enter(block{text: section(t, readSteps(t, setupPage, installer), "Hand out Vault policies")[0].commands})
	for _, b := range parseBlocks(string(e2etest.ReadAll(t, filepath.Join(home, uninstallPage)))) {
		if b.kind == "sh" {
			second.enter(b)
		}
	}
	left := second.enter(block{text: "vault secrets list; vault plugin list secret; vault policy list; echo plugins/*"})
	if strings.Contains(left, "oracle-financials") {
		t.Errorf("the removal has left something:\n%s", left)
	}
}

// ownVault returns variables that a reader has for another Vault. Each of them would disturb the commands of the tutorial.
func ownVault() []string {
	return []string{"VAULT_NAMESPACE=finance", "VAULT_CACERT=own-ca.pem", "VAULT_FORMAT=yaml", "VAULT_WRAP_TTL=5m"}
}

// builtPackage holds the package, which is built only once.
var builtPackage struct {
	sync.Once
	name    string
	content []byte
}

// putPackage puts the package into dir.
func putPackage(t *testing.T, dir string) {
	t.Helper()
	builtPackage.Do(func() {
		built := t.TempDir()
		makePackage(t, blocksUnder(t, filepath.Join(root, installPage), "Build a package")[0], built)
		files, err := os.ReadDir(built)
		e2etest.MustDo(t, err)
		builtPackage.name = files[0].Name()
		builtPackage.content = e2etest.ReadAll(t, filepath.Join(built, builtPackage.name))
	})

	if builtPackage.content == nil {
		t.Fatal("another test has failed to build the package")
	}
	e2etest.MustDo(t, os.WriteFile(filepath.Join(dir, builtPackage.name), builtPackage.content, 0o600))
}

// makePackage runs the commands in a copy of the working tree, moves the one file that they build to dir, and deletes the copy.
func makePackage(t *testing.T, commands block, dir string) {
	t.Helper()
	e2etest.MustDo(t, os.MkdirAll(filepath.Join(root, "bin"), 0o755)) // tar would fail if another test created it meanwhile

	source := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c",
		`tar -c --exclude=./bin --exclude=./.git . | tar -x -C "$1"; cd "$1"`+"\n"+commands.text+`test -f bin/*; mv bin/* "$2"`, "bash", source, dir)
	cmd.Dir, cmd.Env = root, append(os.Environ(), "MAKEFLAGS=")
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build the package: %v\n%s", err, output)
	}
	e2etest.MustDo(t, os.RemoveAll(source))
}

// standardPrograms returns a directory for a PATH with Vault and the other programs that the pages use. It has no Go, make or Git.
func standardPrograms(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	vault, err := vaultdev.Binary(t.Context())
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, os.Symlink(vault, filepath.Join(dir, "vault")))
	for name := range strings.FieldsSeq("basename bash cat cp cut env grep gzip install mkdir rm sha256sum sleep tar tee") {
		path, err := exec.LookPath(name)
		e2etest.MustDo(t, err)
		e2etest.MustDo(t, os.Symlink(path, filepath.Join(dir, name)))
	}
	return dir
}

// startPractice follows the page's section on practising in two terminals, with free ports in place of the fixed ones. It returns a
// function that returns the mails that the first terminal has shown.
func startPractice(first, second *terminal, page string) (inbox func() []string) {
	t := first.t
	t.Helper()
	var pairs []string
	for _, fixed := range []string{":8210", ":8443", ":8444", ":8445", ":2525"} {
		port, err := ports.Reserve()
		e2etest.MustDo(t, err)
		t.Cleanup(port.Close)
		pairs = append(pairs, fixed, strings.TrimPrefix(port.Address(), "127.0.0.1"))
	}
	for _, name := range []string{"start.sh", "env.sh"} {
		script := filepath.Join(filepath.Dir(page), "examples", "practice", name)
		edited := strings.NewReplacer(pairs...).Replace(string(e2etest.ReadAll(t, script)))
		e2etest.MustDo(t, os.WriteFile(script, []byte(edited), 0o600)) // The file keeps the mode that the package gave it.
	}
	blocks := blocksUnder(t, page, "Practise without a pod")

	screen := filepath.Join(t.TempDir(), "screen")
	e2etest.MustDo(t, os.WriteFile(screen, nil, 0o600))
	parts := func() []string {
		return strings.Split(string(e2etest.ReadAll(t, screen)), strings.Repeat("=", 72)+"\n")
	}
	first.enter(block{text: "(\n" + blocks[0].text + ") > '" + screen + "' 2>&1 &"})
	e2etest.Await(t, "the simulator", func() bool {
		if _, code := first.run("kill -0 $!"); code != 0 {
			t.Fatalf("start.sh has ended:\n%s", parts()[0])
		}
		return strings.Contains(parts()[0], "serving")
	})
	wantShown(t, blocks[1], parts()[0])

	second.enter(blocks[2])
	e2etest.Await(t, "Vault", func() bool {
		_, code := second.run("vault token lookup > /dev/null")
		return code == 0
	})
	return func() []string { return parts()[1:] }
}

// blocksUnder returns the blocks of a file between a heading and the next.
func blocksUnder(t *testing.T, file, heading string) []block {
	t.Helper()
	text, _, _ := strings.Cut(textFrom(t, file, heading), "\n##")
	return parseBlocks(text)
}

// textFrom returns the text of a file from a heading to its end.
func textFrom(t *testing.T, file, heading string) string {
	t.Helper()
	_, text, found := strings.Cut(string(e2etest.ReadAll(t, file)), "## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", file, heading)
	}
	return text
}
