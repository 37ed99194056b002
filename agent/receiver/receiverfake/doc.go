// Package receiverfake provides receivers for tests. A Fake validates and records each message, and fails on demand.
//
// It shares no code with package receiver, so that one mistake cannot be in both. It checks messages against JSON Schemas and
// computes signatures itself.
//
//	fake := &receiverfake.Fake{Type: "webhook", Secrets: []string{"whsec_…"}}
//	server := httptest.NewServer(fake)
//	fake.Fail(receiverfake.Status(503), receiverfake.Lose())
//	… fake.Delivered(), fake.Problems()
package receiverfake
