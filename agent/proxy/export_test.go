package proxy

// WithChecksFor is exported for the tests in package proxy_test.
var WithChecksFor = Options.withChecksFor
