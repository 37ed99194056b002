package metrics

// These are exported for the tests in package metrics_test.
var (
	SweepLag = sweepLag
	Valid    = validLabel
)
