//go:build !race

package crashes_test

// stride leaves out no crash point without the race detector.
const stride = 1
