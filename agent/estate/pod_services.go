package estate

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// SignersOfPod returns the signers that an integration of the pod uses, or whose allowed_server_hosts lists exactly that pod.
func (m Mount) SignersOfPod(pod string) []Signer {
	return slices.DeleteFunc(slices.Clone(m.Signers), func(signer Signer) bool {
		return !listsPod(signer.AllowedServerHosts, pod) && !m.anyOnPod(pod, func(s Status) bool { return s.SignerName() == signer.Name })
	})
}

// DirectoriesOfPod returns the directories that serve the pod, or that one of its integrations or signers uses. A pattern in
// allowed_server_hosts may match the pods of other domains, so it counts only while the directory has no pod of its own.
func (m Mount) DirectoriesOfPod(pod string) []Directory {
	signers := m.SignersOfPod(pod)
	return slices.DeleteFunc(slices.Clone(m.Directories), func(d Directory) bool {
		serves := listsPod(slices.Concat([]string{d.URL}, d.OwnPods, d.AllowedServerHosts), pod) ||
			(len(d.OwnPods) == 0 && oracle.HostAllowed(d.AllowedServerHosts, "https://"+PodHostPort(pod)))
		used := m.anyOnPod(pod, func(s Status) bool { return s.Directory == d.Name }) ||
			slices.ContainsFunc(signers, func(s Signer) bool { return s.Directory == d.Name })
		return !serves && !used
	})
}

func (m Mount) anyOnPod(pod string, matches func(Status) bool) bool {
	return slices.ContainsFunc(m.Statuses, func(s Status) bool { return matches(s) && PodHostPort(s.ServerURL) == PodHostPort(pod) })
}

func listsPod(addresses []string, pod string) bool {
	return slices.ContainsFunc(addresses, func(address string) bool { return PodHostPort(address) == PodHostPort(pod) })
}
