// Package proxy forwards requests from client programs to an integration's pod. It replaces each program's login with the integration's
// credential. docs/proxy.md lists everything that changes on the way.
//
// A request passes these files in order:
//
//	proxy.go      checks that it is meant for the pod, and calls the others
//	queue.go      admits it, and limits how long it waits
//	body.go       buffers the beginning of its body, in which package message finds the logins
//	login.go      checks the program's login to the proxy
//	forward.go    hands it to package client, which adds the credential and protects the account
//	transport.go  sends it once
//	response.go   replaces the pod's address in links
//	errors.go     answers if any of that fails
package proxy
