package web

// Slogger is exported for the tests in package web_test.
var Slogger = slogger
