package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// measureImport compares import and export of 1,000 users with those of 100.
func (b *bench) measureImport(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	var imports, exports [2]usage
	for i, size := range []int{b.scale(100), b.scale(1000)} {
		mount := fmt.Sprint("users-", size)
		file := filepath.Join(b.dir, "users.csv")
		sheet := []byte("name,server_url,username,password\n")
		for n := range size {
			sheet = fmt.Appendf(sheet, "%s,%s,%s,%s\n", integrationName(n), s.pods.url(n%3), userName(n), passwordOf(n))
		}

		s.pods.logins.Store(0)
		if err := cmp.Or(
			s.mountEngine(ctx, mount, engineName), os.WriteFile(file, sheet, 0o600),
			imports[i].run(b.agentCommand(ctx, s, "import", file, "--mount", mount)),
			wantCount("logins", int(s.pods.logins.Load()), size),
		); err != nil {
			return err
		}

		for range b.scale(5) {
			if err := b.export(ctx, s, mount, size, &exports[i]); err != nil {
				return err
			}
		}
	}

	report := func(command string, small, large usage) {
		b.row("import", "`"+command+"`: time for 1,000 users, relative to 100 users", ratios(large.seconds, small.seconds)...)
		b.row("import", "`"+command+"`: peak memory for 1,000 users, in MiB", large.peak)
		b.set(command+"Seconds", median(large.seconds))
	}

	report("import", imports[0], imports[1])
	report("export", exports[0], exports[1])
	return nil
}

// export exports a mount, and returns an error if the result has fewer events than expected.
func (b *bench) export(ctx context.Context, s *testbed, mount string, events int, u *usage) error {
	folder := filepath.Join(b.dir, "export")
	if err := cmp.Or(os.RemoveAll(folder), u.run(b.agentCommand(ctx, s, "export", folder, "--mount", mount, "--from", "2000-01-01"))); err != nil {
		return err
	}
	table, err := os.ReadFile(filepath.Join(folder, "events.csv"))
	return cmp.Or(err, wantCount("exported events", bytes.Count(table, []byte("\n"))-1, events))
}
