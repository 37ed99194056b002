package importer

import (
	"cmp"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// A sourceLogin is a user name with its password, as a row gives them. The row may have any number of mistakes.
type sourceLogin struct {
	usernameField string         // the field of the user name
	username      secret.Value   // normalized, so that spellings of the same name are equal
	pod           secret.Value   // the host and port, or "" if the row does not show them
	passwords     []secret.Value // one password, or every cell if the row's cells may be shifted
}

func newSourceLogin(field, username, pod string, passwords ...secret.Value) sourceLogin {
	return sourceLogin{field, secret.New(string(account.IDOf(normalizeUsername(username), ""))), secret.New(pod), passwords}
}

// contradicts reports whether l may be for the same pod as other, but lacks the password of other. Both must have the same user name, and
// other must have exactly one password.
func (l sourceLogin) contradicts(other sourceLogin) bool {
	password := other.passwords[0].Reveal()
	samePod := l.pod.Reveal() == "" || l.pod.Reveal() == other.pod.Reveal()
	return samePod && !slices.ContainsFunc(l.passwords, func(p secret.Value) bool { return p.Reveal() == password })
}

// markDuplicates sets Err on each user that repeats an earlier account. If rows give different passwords for one account, all of them
// fail, because trying the wrong password would count towards a lockout.
func markDuplicates(users []User) {
	markContradictions(users)

	firstPlace := map[account.ID]string{}
	for i := range users {
		u := &users[i]
		if u.Err != nil {
			continue
		}

		for field, id := range u.accounts {
			if firstPlace[id] != "" {
				u.Err = cmp.Or(u.Err, u.errorf(field, "is a duplicate of %s on the same pod: keep one of them", firstPlace[id]))
			} else {
				firstPlace[id] = u.Where
			}
		}
	}
}

// markContradictions sets Err on each user for whose account another row gives a different password. That row counts even if it has failed.
func markContradictions(users []User) {
	type mentionAt struct {
		sourceLogin
		where string
	}

	// Collect each user name and password that a row gives. Skip logins of other websites, whose passwords are unrelated to Oracle's.
	byUsername := map[string][]mentionAt{}
	for _, u := range users {
		if u.forUnrelatedSite {
			continue
		}
		for _, m := range u.sourceLogins {
			byUsername[m.username.Reveal()] = append(byUsername[m.username.Reveal()], mentionAt{m, u.Where})
		}
	}

	// Mark the contradicted users. A user that has already failed or been skipped keeps its error.
	for i := range users {
		u := &users[i]
		for _, m := range u.sourceLogins {
			if u.Err != nil {
				break
			}

			others := byUsername[m.username.Reveal()]
			if at := slices.IndexFunc(others, func(other mentionAt) bool { return other.contradicts(m) }); at >= 0 {
				u.Err = u.errorf(m.usernameField, "has a duplicate with another password in %s: keep the right one", others[at].where)
			}
		}
	}
}
