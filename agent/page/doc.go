// Package page serves the agent's status page: an index of problems and integrations, and a page for each integration.
//
// The pages work on desktops, phones and paper, need no JavaScript, and load nothing from other hosts. Views are pure functions of
// the agent's snapshot, the query and the time. Only an integration's history is fetched from the engine on demand, and its page is
// still served if that fails. Untrusted text is escaped and wrapped in <bdi>, and its control characters are replaced.
package page
