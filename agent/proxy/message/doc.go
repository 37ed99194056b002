// Package message finds and edits the bytes that the proxy changes: logins in SOAP requests, and the pod's address in links and
// service descriptions. Parsers report offsets and edits are spliced in, so all other bytes stay the same.
package message
