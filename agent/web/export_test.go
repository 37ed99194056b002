package web

// These are exported for the tests in package web_test.
var (
	Slogger = slogger
	Guard   = guard
)
