package vaultdev_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

func TestSocketInode(t *testing.T) {
	t.Parallel()
	const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 11111 1 0000000000000000 100 0 0 10 0
   1: 0100007F:C001 0100007F:1F90 01 00000000:00000000 00:00000000 00000000  1000        0 22222 1 0000000000000000 20 4 30 10 -1
   2: 0100007F:1F90 0100007F:C001 01 00000000:00000000 00:00000000 00000000  1000        0 33333 1 0000000000000000 20 4 30 10 -1
`

	for _, test := range []struct{ local, remote, want string }{
		{"127.0.0.1:49153", "127.0.0.1:8080", "22222"},
		{"127.0.0.1:8080", "127.0.0.1:49153", "33333"},
		{"127.0.0.1:49154", "127.0.0.1:8080", ""},
		{"127.0.0.2:49153", "127.0.0.1:8080", ""},
		{"[::1]:49153", "[::1]:8080", ""},
		{"nonsense", "127.0.0.1:8080", ""},
	} {
		if got := vaultdev.SocketInode(table, test.local, test.remote); got != test.want {
			t.Errorf("the socket from %s to %s is %q, want %q", test.local, test.remote, got, test.want)
		}
	}
}
