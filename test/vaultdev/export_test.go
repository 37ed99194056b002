package vaultdev

// These parsers are tested directly, because a test cannot make other systems produce their input.
var (
	ParentFromStat = parentFromStat
	SocketInode    = socketInode
	VersionFrom    = versionFrom
	PIDsInListing  = func(listing string, parent int) (pids []int, executables []string) {
		for _, c := range childrenFromListing(listing, parent) {
			pids = append(pids, c.pid)
			executables = append(executables, c.executable)
		}
		return pids, executables
	}
)
