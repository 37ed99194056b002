// Package web serves the agent's HTTP endpoints: metrics, health, readiness, the JSON report and reload.
//
// It serves the agent's cached data and sends no requests itself. TLS and passwords are set in a web config file, as for Prometheus
// exporters. The method visit.refusal decides who may see what.
package web
