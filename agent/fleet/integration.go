package fleet

import (
	"context"
	"encoding/json"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Action is the work of a command for one integration. Like Task.Run, it must honour dryRun and be safe to repeat.
type Action func(ctx context.Context, status estate.Status, dryRun bool) Result

// Tasks returns a task for each integration. That of an unreadable one fails, unless a release can repair it.
func Tasks(selected []estate.Status, action Action) []Task {
	tasks := make([]Task, len(selected))
	for i, status := range selected {
		run := func(ctx context.Context, dryRun bool) Result {
			if status.Unreadable() && !status.Held {
				return UnreadableResult(status)
			}
			return action(ctx, status, dryRun)
		}
		tasks[i] = Task{Mount: status.Mount, Name: status.Name, Pod: status.ServerURL, Run: run}
		if status.LastRotation != nil {
			tasks[i].LastRotationAt = *status.LastRotation
		}
	}
	return tasks
}

// UnreadableResult returns the result of a command for an integration that needs an unreadable entry.
func UnreadableResult(s estate.Status) Result {
	return Resultf(Failed, "%s", s.Message).WithDefaultRepairCommand(s.RepairCommand)
}

// integrationSettings holds the settings of an integration that its status does not show.
type integrationSettings struct {
	HasPassword bool   `json:"password_set"`
	Username    string `json:"username"`
	Standby     string `json:"standby_username"`
	Directory   string `json:"directory"`
	SelfManaged bool   `json:"self_managed"`
	ProxyURL    string `json:"proxy_url"`
}

func readIntegrationSettings(ctx context.Context, e *engine.Client, s estate.Status) (integrationSettings, error) {
	var settings integrationSettings
	err := e.Read(ctx, s.Mount, "integrations/"+s.Name, nil, &settings)
	return settings, err
}

func (s integrationSettings) usernames() []string {
	if s.Standby == "" {
		return []string{s.Username}
	}
	return []string{s.Username, s.Standby}
}

// rotatingAccount returns the account whose password a rotation changes: the standby of a pair, or else the only account.
func rotatingAccount(s estate.Status) (account.Side, estate.Status) {
	if s.Standby == nil {
		return account.SideCurrent, s
	}
	return account.SideStandby, *s.Standby
}

// writeAndParseStatus writes fields to path/NAME for the integration s, and returns the status and warnings from the response.
func writeAndParseStatus(ctx context.Context, e *engine.Client, s estate.Status, path string, fields engine.Fields) (estate.Status, []string, error) {
	var data json.RawMessage
	warnings, err := e.Write(ctx, s.Mount, path+"/"+s.Name, fields, &data)
	if err != nil {
		return s, nil, err
	}
	s, err = estate.ParseStatus(s.Mount, s.Name, data)
	return s, warnings, err
}
