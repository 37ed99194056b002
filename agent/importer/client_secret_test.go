package importer

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func TestSheetOfClientSecretsIsRefusedWithAdvice(t *testing.T) {
	for _, text := range []string{
		"client_id,client_secret\n4f5a6b," + canary,
		"Connectors\nName;Client ID;Client Secret\nap;4f5a6b;" + canary,
		"username,client_secret\n4f5a6b," + canary,
	} {
		_, err := ReadCSV([]byte(text), Options{})

		if err == nil || !strings.Contains(err.Error(), "client_secret=@FILE") || strings.Contains(err.Error(), canary) {
			t.Errorf("%q: got %v, want the command that stores a client secret, without the secret", text, err)
		}
	}
}

func TestClientSecretsBesideUsersAreIgnored(t *testing.T) {
	for column, value := range map[string]string{"password": "Winter-Ledger-26", "signer": "fin"} {
		source := read(t, "username,"+column+",client_id,client_secret\nGL,"+value+",4f5a6b,"+canary+"\n,,7c8d9e,"+canary, options())

		if got := values(source, "username", column); got[0] != "GL "+value {
			t.Errorf("got the users %q, want GL first", got)
		}
		if sent := fmt.Sprint(source.Users[0].request()); strings.Contains(sent, "client") {
			t.Errorf("got the request %s, want no field of a client", sent)
		}

		shown := fmt.Sprint(source.Notes)
		for _, u := range source.Users {
			shown += fmt.Sprint(u.Err, u.Warnings)
		}
		if !strings.Contains(shown, "client_secret") || strings.Contains(shown, canary) {
			t.Errorf("got %s, want the ignored column, without the secret", shown)
		}
	}
}

// The engine is nil, so any request fails the test.
func TestImportLeavesClientSecretAlone(t *testing.T) {
	run := func(ctx context.Context, tasks []fleet.Task) []fleet.Result {
		return []fleet.Result{tasks[0].Run(ctx, false)}
	}
	for name, tt := range map[string]struct {
		username string
		state    account.State
		want     fleet.Outcome
	}{
		"its user":         {"connector", account.StateOK, fleet.Unchanged},
		"its refused user": {"connector", account.StateRejected, fleet.Failed},
		"its former user":  {"INT_AP", account.StateOK, fleet.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			stored := estate.Status{
				Name:      "ap",
				Username:  "connector",
				ClientID:  "connector",
				ServerURL: pod,
				Access:    account.AccessToken,
				State:     tt.state,
			}
			source := read(t, "name,username,password\nap,"+tt.username+","+canary, options())

			result := Import(t.Context(), nil, estate.Mount{Path: "m", Statuses: []estate.Status{stored}}, source, false, run).Results[0]

			if result.Outcome != tt.want {
				t.Errorf("got %s (%s), want %s", result.Outcome, result.Message, tt.want)
			}
			if strings.Contains(result.Message, "password=") {
				t.Errorf("got %q, want no repair by a password", result.Message)
			}
		})
	}
}
