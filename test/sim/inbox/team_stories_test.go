//go:build sim

package inbox_test

import (
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

var teamStories = []teamStory{
	{name: "test-pod-refreshed", admins: 9, onCall: 0, treasury: 4, payables: 9, play: testPodRefreshed},
	{name: "pod-rejects-two-teams", admins: 7, onCall: 7, treasury: 4, payables: 7, play: podRejectsTwoTeams},
	{name: "owner-changes-during-lock", admins: 2, onCall: 2, treasury: 2, payables: 2, handedOver: nameOf(4), play: ownerChangesDuringLock},
	{name: "team-locked-after-release", admins: 10, onCall: 10, treasury: 5, payables: 7, play: teamLockedAfterRelease},
	{name: "pod-down", admins: 2, onCall: 2, treasury: 2, payables: 2, play: podDownForTeams},
}

// addOwned stores the integrations from first to last, with passwords of different ages. Payables owns those that Treasury does not.
func (c *company) addOwned(first, last int, more fields, ofTreasury ...int) {
	for n := first; n <= last; n++ {
		owner := payables
		if slices.Contains(ofTreasury, n) {
			owner = treasury
		}
		c.owners[nameOf(n)] = owner
		c.add(n, n, time.Duration(n)*31*time.Hour, mounttest.Merge(fields{"owner": owner}, more))
	}
	c.pass(3 * time.Hour)
}

// switchToTestPod starts a second pod, to which the site's helpers then apply. It returns the pod's URL.
func (c *company) switchToTestPod() string {
	test := mounttest.NewPod(c.T, oraclesim.Switches{})
	c.pod = test.Pod()
	c.Client.Client = oracle.NewClientWithDialer(func(ctx context.Context, network, address string) (net.Conn, error) {
		if strings.HasPrefix(address, "localhost:") {
			return c.Sim.Dialer()(ctx, network, address)
		}
		return test.Dialer()(ctx, network, address)
	})
	return mounttest.Alias(test.URL())
}

// testPodRefreshed takes a test pod down for hours. It returns with other passwords, which people replace one after another.
func testPodRefreshed(c *company) {
	const firstOfTest = 15
	c.addOwned(1, firstOfTest-1, nil, 2, 9)
	c.addOwned(firstOfTest, integrations, fields{"server_url": c.switchToTestPod()}, 17)

	c.failFor(5*time.Hour+20*time.Minute, mounttest.Unavailable)
	for n := firstOfTest; n <= integrations; n++ {
		c.must(c.pod.SetPassword(userOf(n), "From-Production-41"))
	}
	c.pass(4 * time.Hour)

	for n := firstOfTest; n <= integrations; n++ {
		c.runChangePassword(n, newPassword, false)
	}
	c.pass(3 * time.Hour)
}

// podRejectsTwoTeams rejects Treasury's only user first. Treasury follows its last message, which repairs the whole pod.
func podRejectsTwoTeams(c *company) {
	c.addOwned(1, integrations, nil, 1)
	c.failFor(85*time.Minute, refusesLogins)

	told := c.treasury.received()
	c.paste(told[len(told)-1])
	c.pass(3 * time.Hour)
}

// ownerChangesDuringLock hands Treasury's last integration over to Payables, who repair it.
func ownerChangesDuringLock(c *company) {
	c.keepLocks()
	c.Put("directories/domain", c.DomainFields(nil))
	c.addOwned(1, integrations, fields{"directory": "domain"}, 4)
	c.lockVisibly(4)
	c.pass(47 * time.Minute)

	c.Patch("integrations/"+nameOf(4), fields{"owner": payables})
	c.pass(time.Minute)
	if told := c.treasury.received(); told[len(told)-1].CloseReason != receiver.Closed {
		c.T.Errorf("Treasury's last message has the outcome %q, want closed", told[len(told)-1].CloseReason)
	}

	c.must(c.pod.Unlock(userOf(4)))
	c.paste(c.payables.received()[0])
	c.pass(3 * time.Hour)
}

// teamLockedAfterRelease locks Treasury's only user while the pod rejects everybody.
func teamLockedAfterRelease(c *company) {
	c.keepLocks()
	c.addOwned(1, integrations, nil, 7)
	c.failFor(130*time.Minute, refusesLogins)
	c.must(c.pod.Lock(userOf(7)))

	c.paste(c.podMail())
	c.pass(95 * time.Minute)

	c.runChangePassword(7, newPassword, false)
	c.pass(2 * time.Hour)
}

// podDownForTeams ends the outage before the checks of Treasury's integration have failed often enough to show it.
func podDownForTeams(c *company) {
	c.Put("directories/fusion", c.FusionFields(datedNow()))
	c.addOwned(1, integrations, fields{"directory": "fusion"}, 13)
	c.failFor(2*time.Hour+28*time.Minute, mounttest.Unavailable)
	c.pass(3 * time.Hour)
}
