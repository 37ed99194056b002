// Package receiver sends notifications by e-mail, and to webhooks, Slack, Teams, PagerDuty and Alertmanager.
//
// It formats a message, sends it once and returns the result. Package notify decides what to send and when to retry. A receiver's URL and
// secrets appear only in the request, never in errors. Message text is encoded so that a receiver cannot interpret it as an @-mention, a
// link or a command. Ping sends the request of package heartbeat under the same rules.
//
//	to, err := receiver.New(cfg, nil)
//	err = to.Send(ctx, message)
//	var refused *receiver.RefusedError
//	if errors.As(err, &refused) && refused.Permanent { … } // the configuration needs a correction
package receiver
