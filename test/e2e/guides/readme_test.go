//go:build e2e

package guides_test

import (
	"regexp"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// storeAndReadAsInReadme runs the README's write and read, and compares their output with the page. The blocks begin with the write,
// and each command is followed by its output. The mount must allow the first pod, and password.txt must hold the newcomer's password.
func (n *newcomer) storeAndReadAsInReadme(blocks []block) {
	n.t.Helper()
	e2etest.MustDo(n.t, n.pod.Pod().AddUser(oraclesim.User{Name: "INT_AP", Password: n.password}))

	ours := strings.NewReplacer("https://abcd.fa.us2.oraclecloud.com", n.pod.URL(), "Summer-Ledger-26", n.password)
	date := regexp.MustCompile(`password_set_time=\S+`) // the page's own date would expire
	for _, i := range []int{0, 2} {
		command := date.ReplaceAllString(ours.Replace(blocks[i].text), "password_set_time="+time.Now().UTC().AddDate(0, 0, -6).Format(time.DateOnly))
		wantShown(n.t, block{text: ours.Replace(blocks[i+1].text)}, n.run("export MOUNT=oracle-financials\n"+command))
	}
}
