// Package proxy forwards requests from client programs to an integration's pod. It replaces each program's login with the integration's
// credential. docs/proxy-reference.md lists everything that changes on the way, and docs/contributors/design/proxy.md gives the reasons.
//
// A request passes these files in order:
//
//	proxy.go      checks that it is meant for the pod (with target.go), and calls the others
//	queue.go      admits it, and limits how long it waits
//	body.go       buffers the beginning of its upload within the limits of memory.go; package message finds the logins in it
//	form.go       refuses login pages, and forms with a password
//	login.go      checks the program's login to the proxy, or with session.go its session
//	forward.go    hands it to package client, which adds the credential and protects the account
//	transport.go  is called by package client for each attempt
//	send.go       sends that attempt, with the body
//	response.go   replaces the pod's address in links
//	errors.go     answers if any of that fails
package proxy
