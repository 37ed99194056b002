package export

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

type digest [sha256.Size]byte

// contents is what an export gives evidence of. It has only a digest of each event, because there can be very many.
type contents struct {
	summaries []Summary
	events    map[digest]int // a count, because two events of one second can be equal
	accounts  map[accountKey]bool
	csvSums   map[string]digest // of the CSV files that belong to the JSON file, by name
}

// An accountKey identifies a user of an integration. Without an integration, it identifies a pod.
type accountKey struct {
	mount, integration string
	id                 account.ID
}

// missingCoverage describes a mount, pod or period of the earlier summaries that the next ones lack. It returns "" if there is none.
func missingCoverage(earlier, next []Summary) string {
	for _, old := range earlier {
		i := slices.IndexFunc(next, func(s Summary) bool { return s.Mount == old.Mount })
		if i < 0 {
			return "the mount " + old.Mount
		}

		for _, pod := range old.Pods {
			if !next[i].AllPods && !slices.Contains(next[i].Pods, pod) {
				return "the pod " + pod + " of " + old.Mount
			}
		}

		// An export has no evidence from before its record began, whatever its period says.
		from := clock.Later(old.From, old.CompleteSince)
		if clock.Later(next[i].From, next[i].CompleteSince).After(from) || next[i].To.Before(old.To) {
			return fmt.Sprintf("the whole record of %s from %s to %s", old.Mount, clock.Stamp(clock.Earlier(from, old.To)), clock.Stamp(old.To))
		}
	}
	return ""
}

// missingEvidence describes something in the earlier export that the next one lacks. It returns "" if there is nothing. The same mounts
// and periods are not enough, because a path can lead to another Vault, and a restore loses events.
func missingEvidence(earlier, next contents) string {
	if missing := missingCoverage(earlier.summaries, next.summaries); missing != "" {
		return missing
	}

	for key := range earlier.accounts {
		if !next.accounts[key] {
			return "all of its pods and users"
		}
	}
	for event, count := range earlier.events {
		if next.events[event] < count {
			return "all of its events"
		}
	}
	return ""
}

// decodeContents reads an export's JSON file, one row at a time. It rejects unknown members, because no new export would have them.
func decodeContents(file io.Reader) (contents, error) {
	c := contents{events: map[digest]int{}, accounts: map[accountKey]bool{}, csvSums: map[string]digest{}}
	d := json.NewDecoder(file)
	d.DisallowUnknownFields()

	var schema string
	err := skipToken(d, json.Delim('{'))
	for err == nil && d.More() {
		switch member, _ := d.Token(); member {
		case "schema":
			err = d.Decode(&schema)
		case "events":
			c.csvSums[eventsFile], err = decodeTable(d, c.addEvent)
		case "inventory":
			c.csvSums[inventoryFile], err = decodeTable(d, c.addUser)
		case "summary":
			err = d.Decode(&c.summaries)
			c.csvSums[summaryFile] = digestOfSummaries(c.summaries)
		default:
			err = errNoExport
		}
	}

	if cmp.Or(err, skipToken(d, json.Delim('}'))) != nil || d.More() || schema != Schema || len(c.summaries) == 0 {
		return contents{}, errNoExport
	}
	return c, nil
}

var errNoExport = errors.New(jsonFile + " is damaged or of another format")

func (c *contents) addEvent(e Event) {
	text, _ := json.Marshal(e) // cannot fail, because e was decoded from JSON
	c.events[sha256.Sum256(text)]++

	// After a move, only the events still name the earlier pod.
	c.addPod(e.Mount, e.ServerURL)
	if e.Before != nil {
		c.addPod(e.Mount, e.Before.ServerURL)
	}
}

func (c *contents) addUser(u User) {
	c.accounts[accountKey{u.Mount, u.Name, account.IDOf(u.Username, "")}] = true
	c.addPod(u.Mount, u.ServerURL)
}

func (c *contents) addPod(mount, url string) {
	c.accounts[accountKey{mount: mount, id: account.IDOf("", url)}] = true
}

// digestOfSummaries returns the digest of the CSV file that was written with the summaries.
func digestOfSummaries(summaries []Summary) digest {
	var absent []string
	if len(summaries) > 0 && summaries[0].Pods == nil { // an earlier release wrote the export
		absent = []string{"pods", "all_pods"}
	}

	sum := sha256.New()
	_ = newTableWriter[Summary](bufio.NewWriter(sum), bufio.NewWriter(io.Discard), "", absent...).close(summaries...) // they came from JSON
	return digest(sum.Sum(nil))
}

// decodeTable passes each element of a JSON array to add, and returns the digest of the CSV file with those rows.
func decodeTable[Row any](d *json.Decoder, add func(Row)) (digest, error) {
	if err := skipToken(d, json.Delim('[')); err != nil {
		return digest{}, err
	}

	sum := sha256.New()
	table := newTableWriter[Row](bufio.NewWriter(sum), bufio.NewWriter(io.Discard), "")
	for d.More() {
		var row Row
		if err := d.Decode(&row); err != nil {
			return digest{}, err
		}
		if err := table.write(row); err != nil {
			return digest{}, err
		}
		add(row)
	}

	err := cmp.Or(skipToken(d, json.Delim(']')), table.close())
	return digest(sum.Sum(nil)), err
}

func skipToken(d *json.Decoder, want json.Token) error {
	if got, _ := d.Token(); got != want {
		return errNoExport
	}
	return nil
}
