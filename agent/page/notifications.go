package page

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// notifications is the template data for the daemon's own notifications.
type notifications struct {
	Failing         []receiverFaultLine
	PartlyDelivered []receiverFaultLine // receivers whose last message missed some recipients, or whose mail server deferred a probe
	Unmatched       []receiverFaultLine // receivers whose match setting, or a part of it, selects nothing
	StateSaveFault  string
	NoReceiver      bool
}

// receiverFaultLine is a receiver with a fault.
type receiverFaultLine struct {
	Name, Fault  string
	FailingSince moment
	Waiting      int
}

func notificationsOf(n *estate.NotifierStatus, now time.Time) notifications {
	if n == nil {
		return notifications{}
	}

	v := notifications{StateSaveFault: n.SentLogFault, NoReceiver: len(n.Receivers) == 0}
	for _, r := range n.Receivers {
		if r.Failing() {
			v.Failing = append(v.Failing, receiverFaultLine{
				Name:         r.Name,
				Fault:        r.Fault,
				FailingSince: momentAt(r.FailingSince, now),
				Waiting:      r.Waiting,
			})
		} else if r.Fault != "" {
			v.PartlyDelivered = append(v.PartlyDelivered, receiverFaultLine{Name: r.Name, Fault: r.Fault})
		}

		if r.EmptyMatchWarning != "" {
			v.Unmatched = append(v.Unmatched, receiverFaultLine{Name: r.Name, Fault: r.EmptyMatchWarning})
		}
	}

	return v
}

// failureHeadline returns a sentence for the page's heading, or "" if notifications work.
func (n notifications) failureHeadline() string {
	switch {
	case len(n.Failing) > 0:
		return count(len(n.Failing), "receiver is failing.", "receivers are failing.")
	case n.StateSaveFault != "":
		return "Notifications cannot be recorded."
	}
	return ""
}

// receiverLabelsOf returns the names of the receivers that are told of an integration's problems. A name is followed by a note if the receiver
// is failing, or gets only critical problems.
func receiverLabelsOf(n *estate.NotifierStatus, s estate.Status) (names []string) {
	if n == nil {
		return nil
	}

	for _, r := range n.Receivers {
		switch {
		case !r.IsNotifiedOf(s):
		case r.Failing():
			names = append(names, r.Name+" (failing)")
		case r.MinSeverity == account.SeverityCritical:
			names = append(names, r.Name+" (only if critical)")
		default:
			names = append(names, r.Name)
		}
	}
	return names
}
