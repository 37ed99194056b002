package store

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

func TestEachStoredTypeHasValidSample(t *testing.T) {
	t.Parallel()
	entries := map[string]storedStruct{}
	for _, entry := range []storedStruct{
		&Config{}, &policyEntry{}, &IntegrationEntry{}, &recordEntry{}, &historyEntry{}, &directoryHealthEntry{}, &ledgerEntry{},
		&auditEventEntry{}, &auditSinceEntry{}, &DirectoryEntry{}, &MoveApproval{}, &endedMoveApprovalsEntry{}, &formerPasswordAgeEntry{}, &SignerEntry{},
	} {
		entries[reflect.TypeOf(entry).Elem().Name()] = entry
	}

	storedType := regexp.MustCompile(`((?://\t.*\n)*)type (\w+) struct \{\s+storageHeader\s`)
	files, _ := filepath.Glob("*.go") // the pattern is valid
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for _, match := range storedType.FindAllStringSubmatch(string(source), -1) {
			sample, name := json.NewDecoder(strings.NewReader(strings.ReplaceAll(match[1], "//\t", ""))), match[2]
			sample.DisallowUnknownFields()
			if err := sample.Decode(entries[name]); err != nil {
				t.Errorf("the sample of %s: %v", name, err)
			}
			delete(entries, name)
		}
	}

	for name := range entries {
		t.Errorf("%s was not found in the source", name)
	}
}
