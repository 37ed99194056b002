package store_test

import (
	"flag"
	"log"
	"testing"
)

// TestMain raises the default of -parallel. The tests of earlier releases use TLS, so each of their rotations waits in real time.
func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "16"); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
