package metrics

// SweepLag is exported for the tests in package metrics_test.
var SweepLag = sweepLag
