//go:build !unix

package proxy

// allocateOffHeap returns n bytes from Go's heap.
func allocateOffHeap(n int) (pages []byte, free func()) { return make([]byte, n), func() {} }
