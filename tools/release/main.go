package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "release: "+err.Error())
		os.Exit(1)
	}
}

// semantic matches the versions that Vault's catalog accepts.
var semantic = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$`)

func run(ctx context.Context, args []string) error {
	var b build
	var source, out, only string
	var quick, compare, once bool
	flags := flag.NewFlagSet("release", flag.ContinueOnError)
	flags.StringVar(&b.version, "version", "", "semantic version with a v")
	flags.StringVar(&b.commit, "commit", "", "commit that is built")
	flags.StringVar(&b.time, "time", "", "when that commit was made, RFC 3339; with -once it may be empty")
	flags.StringVar(&source, "source", "../..", "top folder of the source")
	flags.StringVar(&out, "out", "", "folder for what is made; emptied first")
	flags.StringVar(&only, "only", "", "one platform, such as linux_amd64, instead of all")
	flags.BoolVar(&quick, "quick", false, "build the second time with the same cache: for tests, it compares less")
	flags.BoolVar(&compare, "compare", true, "build a second time and compare the programs; tests of the images turn that off")
	flags.BoolVar(&once, "once", false, "build once, and put the archives into -out beside what is there")

	if err := flags.Parse(args); err != nil {
		return err
	}
	if once && b.time == "" { // the source may not be a Git checkout
		b.time = time.Now().Format(time.RFC3339)
	}

	at, err := time.Parse(time.RFC3339, b.time)
	switch {
	case err != nil:
		return errors.New("-time is when the commit was made, as git log -1 --no-show-signature --format=%cI says it")
	case !semantic.MatchString(b.version):
		return fmt.Errorf("-version is %q: Vault wants a semantic version with a v, such as v0.1.0", b.version)
	case out == "" || flags.NArg() > 0:
		return errors.New("-out names the folder for what is made, and there are no other arguments")
	}

	b.time = at.UTC().Format(time.RFC3339)
	if source, err = filepath.Abs(source); err != nil {
		return fmt.Errorf("find the source: %w", err)
	}
	if b.module, err = modulePath(ctx, source); err != nil {
		return err
	}
	if out, err = filepath.Abs(out); err != nil {
		return fmt.Errorf("find the folder: %w", err)
	}

	scratch, err := os.MkdirTemp("", "release")
	if err != nil {
		return fmt.Errorf("make a folder: %w", err)
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // what is left is the system's to clean

	r := release{
		build:   b,
		at:      at.UTC(),
		source:  source,
		out:     out,
		scratch: scratch,
		cache:   filepath.Join(scratch, "cache"),
		compare: compare,
		targets: targets(),
	}
	if quick {
		r.cache = ""
	}
	if only != "" {
		system, architecture, _ := strings.Cut(only, "_")
		r.targets = []target{{system, architecture}}
	}

	if once {
		return r.makeOnce(ctx)
	}
	return r.make(ctx)
}

// release holds the settings and directories of one run.
type release struct {
	build
	at      time.Time
	source  string
	out     string
	scratch string
	cache   string // build cache of the second build; empty for the user's
	compare bool   // whether there is a second build
	targets []target
}

// make builds everything, and leaves the files to publish in r.out.
func (r release) make(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(r.out), os.MkdirAll(r.out, 0o755)); err != nil { //nolint:gosec // G301: it is published
		return fmt.Errorf("empty the folder: %w", err)
	}

	again := filepath.Join(r.scratch, "elsewhere", "source")
	if err := copySource(ctx, r.source, again); err != nil {
		return err
	}
	for _, t := range r.targets {
		if err := compile(ctx, r.source, filepath.Join(r.out, t.String()), "", t, r.build); err != nil {
			return err
		}
		if !r.compare {
			continue
		}
		if err := r.buildAgain(ctx, again, t); err != nil {
			return err
		}
	}

	if err := r.describe(ctx); err != nil {
		return err
	}

	// Take the pages from the copy, which has only tracked files and so no private notes.
	archives, err := r.pack(again, r.out)
	if err != nil {
		return err
	}

	images, err := r.packImages()
	if err != nil {
		return err
	}
	return r.sum(append(archives, images...))
}

// makeOnce builds everything once and keeps only the archives. The other files of a release are only for comparing and signing.
func (r release) makeOnce(ctx context.Context) error {
	into := r.out
	r.out = filepath.Join(r.scratch, "out")
	for _, t := range r.targets {
		if err := compile(ctx, r.source, filepath.Join(r.out, t.String()), "", t, r.build); err != nil {
			return err
		}
	}

	if err := r.describe(ctx); err != nil {
		return err
	}
	if err := os.MkdirAll(into, 0o755); err != nil { //nolint:gosec // G301: it is to be given away
		return fmt.Errorf("make the folder: %w", err)
	}

	archives, err := r.pack(r.source, into)
	for _, archive := range archives {
		fmt.Printf("%s: unpack it where Vault runs, and read its README.md\n", archive.from)
	}
	return err
}

// buildAgain builds a target from a copy of the source with this release's own cache, and compares the programs.
func (r release) buildAgain(ctx context.Context, again string, t target) error {
	first := filepath.Join(r.out, t.String())
	second := filepath.Join(r.scratch, t.String())
	if err := compile(ctx, again, second, r.cache, t, r.build); err != nil {
		return err
	}

	var files []string
	for _, program := range programs() {
		files = append(files, t.file(program))
	}

	unlike, err := differences(first, second, files)
	if err != nil {
		return err
	}
	if len(unlike) > 0 {
		return fmt.Errorf("two builds for %s are not the same: %s", t, strings.Join(unlike, ", "))
	}

	fmt.Printf("%s: built twice, the same\n", t)
	return nil
}

// Names of the files besides the archives.
const (
	sbomFile    = "sbom.cdx.json"
	noticesFile = "THIRD_PARTY_LICENSES.txt"
	sumsFile    = "SHA256SUMS"
	programSums = "PROGRAM_SHA256SUMS"
)

// built returns the programs of all targets, named by their paths in r.out.
func (r release) built() []entry {
	var all []entry
	for _, t := range r.targets {
		for _, program := range programs() {
			name := t.String() + "/" + t.file(program)
			all = append(all, entry{name, filepath.Join(r.out, name), 0o755})
		}
	}
	return all
}

// terms returns the files that describe writes.
func (r release) terms() []entry {
	return []entry{{sbomFile, filepath.Join(r.out, sbomFile), 0o644}, {noticesFile, filepath.Join(r.out, noticesFile), 0o644}}
}

// describe writes the SBOM and the licence texts.
func (r release) describe(ctx context.Context) error {
	all, goVersion, err := builtIn(r.built())
	if err != nil {
		return err
	}
	if all, err = withDirs(ctx, r.source, all); err != nil {
		return err
	}
	if all, err = withLicences(all); err != nil {
		return err
	}

	text, err := notices(all)
	if err != nil {
		return err
	}

	file, err := os.Create(filepath.Join(r.out, sbomFile))
	if err != nil {
		return fmt.Errorf("write the list of what is built in: %w", err)
	}
	if err := errors.Join(sbom(file, r.build, goVersion, all), file.Close()); err != nil {
		return err
	}

	fmt.Printf("%d modules are built in, all with permitted licences\n", len(all))
	return write(r.out, noticesFile, text)
}

// sum writes the checksums of what is published.
func (r release) sum(archives []entry) error {
	ofPrograms, err := sums(r.built())
	if err != nil {
		return err
	}
	ofArchives, err := sums(append(archives, r.terms()...))
	if err != nil {
		return err
	}
	fmt.Print(ofArchives)
	return errors.Join(write(r.out, programSums, ofPrograms), write(r.out, sumsFile, ofArchives))
}

func write(folder, name, text string) error {
	if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil { //nolint:gosec // G306: it is published
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}
