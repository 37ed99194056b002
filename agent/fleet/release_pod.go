package fleet

import (
	"context"
	"slices"
	"sync"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// podReleases has an entry for each pod that the engine is to release as a whole.
type podReleases map[podOfMount]*podRelease

type podOfMount struct{ mount, serverURL string }

// A podRelease is the one request that releases a pod for all tasks of a command.
type podRelease struct {
	once   sync.Once
	answer podReleaseAnswer
	err    error
}

type podReleaseAnswer struct {
	Released []string `json:"released"`
	Held     []string `json:"held"`
	warnings []string
}

// wholePodReleases returns the pods of which all held integrations are selected, if they have several or a held directory.
func wholePodReleases(all estate.Snapshot, selected []estate.Status) podReleases {
	pods := podReleases{}
	held := countHeldByPod(all.Statuses())
	for pod, count := range countHeldByPod(selected) {
		if count > 1 && count == held[pod] {
			pods[pod] = &podRelease{}
		}
	}

	for _, d := range directoriesOf(all, selected) {
		if d.State == account.DirectoryHeld && d.Type == fusionDirectory && countOnPod(selected, d) == countOnPod(all.Statuses(), d) {
			pods[podOfMount{d.Mount, d.URL}] = &podRelease{}
		}
	}
	return pods
}

func countHeldByPod(statuses []estate.Status) map[podOfMount]int {
	counts := map[podOfMount]int{}
	for _, s := range statuses {
		if len(sidesToRelease(s)) > 0 {
			counts[podOfMount{s.Mount, s.ServerURL}]++
		}
	}
	return counts
}

// run releases the pod at its first call, and returns that answer to every call. For a pod without an entry, the answer is empty.
func (p podReleases) run(ctx context.Context, e *engine.Client, mount, serverURL string, countReset bool) (podReleaseAnswer, error) {
	r := p[podOfMount{mount, serverURL}]
	if r == nil {
		return podReleaseAnswer{}, nil
	}

	r.once.Do(func() {
		r.answer.warnings, r.err = e.Write(ctx, mount, "release", engine.Fields{"server_url": serverURL, "count_reset": countReset}, &r.answer)
	})
	return r.answer, r.err
}

// releaseDirectories returns a task to release each held directory of the selected integrations. A task is skipped unless the directory has
// type fusion and every integration on its pod is selected, because operators can release directories only pod by pod.
func releaseDirectories(e *engine.Client, all estate.Snapshot, selected []estate.Status, pods podReleases, countReset bool) []Task {
	var tasks []Task
	for _, d := range directoriesOf(all, selected) {
		if d.State != account.DirectoryHeld {
			continue
		}

		path := "directories/" + d.Name
		wholePod := countOnPod(selected, d) == countOnPod(all.Statuses(), d)
		release := func(ctx context.Context, dryRun bool) Result {
			switch {
			case d.Type != fusionDirectory:
				return Resultf(Skipped, "is held, and only an administrator can release it").
					WithDefaultRepairCommand(shell.Mount(d.Mount).Write(path+"/reconcile", "action=release"))
			case !wholePod:
				return Resultf(Skipped, "is held, and can be released only together with its whole pod").
					WithDefaultRepairCommand(estate.AgentCommandLine("release", d.Mount, "--pod", d.URL))
			case dryRun:
				return Resultf(Planned, "would test its password with one login")
			}
			return releasePodOfDirectory(ctx, e, pods, d, countReset)
		}
		tasks = append(tasks, Task{Mount: d.Mount, Name: path, Pod: d.URL, Run: release})
	}
	return tasks
}

// countOnPod returns how many of the integrations have the directory's mount and address.
func countOnPod(statuses []estate.Status, d estate.Directory) (count int) {
	for _, s := range statuses {
		if s.Mount == d.Mount && s.ServerURL == d.URL {
			count++
		}
	}
	return count
}

// releasePodOfDirectory releases the directory's pod, and reads the directory again to see whether its hold has ended.
func releasePodOfDirectory(ctx context.Context, e *engine.Client, pods podReleases, d estate.Directory, countReset bool) Result {
	pod, err := pods.run(ctx, e, d.Mount, d.URL, countReset)
	if err != nil {
		return Failure(err)
	}
	if err := e.Read(ctx, d.Mount, "directories/"+d.Name, nil, &d); err != nil {
		return Failure(err)
	}

	if d.State == account.DirectoryHeld {
		return Resultf(Failed, "still held: %s", d.Message).WithDefaultRepairCommand(d.RepairCommand).withWarnings(pod.warnings...)
	}
	return Resultf(Done, "released; the state is %s", d.State)
}

// fusionDirectory is the type of a directory that logs in to the pod as a user.
const fusionDirectory = "fusion"

func directoriesOf(all estate.Snapshot, selected []estate.Status) []estate.Directory {
	var used []estate.Directory
	for _, mount := range all.Mounts {
		for _, d := range mount.Directories {
			if slices.ContainsFunc(selected, func(s estate.Status) bool { return s.Mount == d.Mount && s.Directory == d.Name }) {
				used = append(used, d)
			}
		}
	}
	return used
}
