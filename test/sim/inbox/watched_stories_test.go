//go:build sim

package inbox_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// connectDomain adds a directory that lists exactly the pod, as watched users need it.
func (s *site) connectDomain() {
	s.Put("directories/domain", s.DomainFields(fields{"allowed_server_hosts": oracle.Host(s.Sim.URL())}))
}

// watch stores the watched users from first to last, whose passwords have the given age.
func (s *site) watch(first, last int, age time.Duration) {
	for n := first; n <= last; n++ {
		s.must(s.pod.AddUser(oraclesim.User{Name: userOf(n), Password: mounttest.Password, PasswordSet: time.Now().Add(-age)}))
		s.Put("integrations/"+nameOf(n), fields{"server_url": s.Sim.URL(), "username": userOf(n), "directory": "domain", "watch_only": true})
	}
}

func (s *site) installWatched(count int) {
	s.connectDomain()
	s.watch(1, count, 3*day)
	s.pass(time.Hour)
}

// watchedLock lets a vendor's application lock its user by failed logins. Later an administrator locks another user.
func watchedLock(s *site) {
	s.installWatched(2)
	for range oraclesim.DefaultLockThreshold {
		s.FailLogins(userOf(1), 1)
		s.pass(10 * time.Minute)
	}
	s.must(s.pod.Unlock(userOf(1)))
	s.pass(time.Hour)

	s.must(s.pod.Lock(userOf(2)))
	s.pass(30 * time.Minute)
	s.must(s.pod.Unlock(userOf(2)))
	s.pass(30 * time.Minute)
}

// watchedTypo lets somebody mistype the password of an idle user, whose count of failed logins nothing resets.
func watchedTypo(s *site) {
	s.installWatched(1)
	s.FailLogins(userOf(1), 1)
	s.pass(3 * time.Hour)
}

// watchedReminders lets the passwords of two watched users and of a stored login expire on the same day.
func watchedReminders(s *site) {
	s.connectDomain()
	s.watch(1, 2, 75*day)
	s.add(3, 3, 75*day, nil)
	s.skip(2 * day)

	for n := 1; n <= 2; n++ {
		s.must(s.pod.SetPassword(userOf(n), newPassword))
	}
	s.replaceAll(3, 3, newPassword)
	s.pass(2 * time.Hour)
}

// watchedDeleted lets an administrator delete four users one after another, which is no fault of their pod.
func watchedDeleted(s *site) {
	s.installWatched(5)
	for n := 1; n <= 4; n++ {
		s.must(s.pod.RemoveUser(userOf(n)))
		s.awaitMail(2 * time.Minute)
	}

	for n := 1; n <= 4; n++ {
		s.Delete("integrations/" + nameOf(n))
	}
	s.pass(10 * time.Minute)
}

// watchedDomainDown lets the identity domain fail for three hours. One user is locked before that, and another meanwhile.
func watchedDomainDown(s *site) {
	s.setSwitches(func(switches *oraclesim.Switches) { switches.LockDuration = day })
	s.installWatched(5)
	s.must(s.pod.Lock(userOf(1)))
	s.pass(10 * time.Minute)

	time.AfterFunc(170*time.Minute, func() { s.FailLogins(userOf(2), oraclesim.DefaultLockThreshold) })
	s.failFor(3*time.Hour, domainDirectory.failing(mounttest.Unavailable))
	s.pass(20 * time.Minute)

	for n := 1; n <= 2; n++ {
		s.must(s.pod.Unlock(userOf(n)))
	}
	s.pass(time.Hour)
}
