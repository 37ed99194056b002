package web

import (
	"fmt"
	"net/http"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func serveHealth(w http.ResponseWriter, agent Agent) {
	if !agent.Healthy() {
		http.Error(w, "The agent's main loop has stopped: restart the agent, and keep its log.", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "The agent's main loop is running.")
}

func serveReadiness(w http.ResponseWriter, agent Agent) {
	if !agent.Ready() {
		http.Error(w, notReadyText(agent.Snapshot()), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "Every mount has been read.")
}

func notReadyText(snapshot estate.Snapshot) string {
	var waiting []string
	for _, mount := range snapshot.Mounts {
		if mount.Revision == "" {
			waiting = append(waiting, fmt.Sprintf("%s: %s", mount.Path, mount.ReadFault))
		}
	}
	if len(waiting) == 0 {
		return "Not ready yet: the agent is processing the first report."
	}
	return "Not ready yet, because a mount has not been read since the start. " + strings.Join(waiting, "; ")
}

// serveReload reloads the configuration. It rejects requests from browsers, to prevent cross-site request forgery and DNS rebinding attacks.
func serveReload(w http.ResponseWriter, r *http.Request, agent Agent) {
	if r.Header.Get("Origin") != "" || r.Header.Get("Sec-Fetch-Site") != "" {
		http.Error(w, "Browsers are not allowed to reload the agent: use curl -X POST, or send SIGHUP to the process.", http.StatusForbidden)
		return
	}
	if err := agent.Reload(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, "The configuration was reloaded.")
}
