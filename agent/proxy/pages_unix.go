//go:build unix

package proxy

import "syscall"

// allocateOffHeap returns n bytes that use physical memory only once they are written. They are mapped outside Go's heap, because the garbage
// collector would let the heap grow to several times the size of the large buffers. They must not be used after free is called.
func allocateOffHeap(n int) (pages []byte, free func()) {
	pages, err := syscall.Mmap(-1, 0, n, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		return make([]byte, n), func() {}
	}
	return pages, func() { _ = syscall.Munmap(pages) } // Munmap fails only for a slice that is not from Mmap
}
