//go:build sim

package sequences_test

// The kinds of integration that sequences are played on.
const (
	noDirectory     = "no directory"
	fusionDirectory = "fusion"
	domainDirectory = "identity_domain"
	selfManaged     = "self_managed"
	inPairs         = "pair" // with either type of directory
)
