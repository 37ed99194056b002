package estate

import "vault-plugin-secrets-oracle-financials/account"

// SignerOrDirectoryKind says whether a SignerOrDirectoryStatus is a directory or a signer.
type SignerOrDirectoryKind string

// The kinds of services.
const (
	KindDirectory SignerOrDirectoryKind = "directory"
	KindSigner    SignerOrDirectoryKind = "signer"
)

// SignerOrDirectoryStatus holds the state, severity and advice of a service, which is a directory or a signer.
type SignerOrDirectoryStatus struct {
	Mount         string                `json:"mount"`
	Kind          SignerOrDirectoryKind `json:"kind"`
	Name          string                `json:"name"`
	State         string                `json:"state"` // the result of DisplayState
	Severity      account.Severity      `json:"severity"`
	Reason        string                `json:"reason"`
	Message       string                `json:"message"`
	RepairCommand string                `json:"action,omitempty"` // the repair as a shell command
}

// Path returns the service's path within its mount, such as directories/domain.
func (s SignerOrDirectoryStatus) Path() string {
	if s.Kind == KindSigner {
		return "signers/" + s.Name
	}
	return "directories/" + s.Name
}

// Serves reports whether the integration uses the service.
func (s SignerOrDirectoryStatus) Serves(status Status) bool {
	if s.Kind == KindSigner {
		return status.Mount == s.Mount && status.SignerName() == s.Name
	}
	return status.Mount == s.Mount && status.Directory == s.Name
}

// ServicesInTrouble returns the mount's signers and directories that need attention.
func (m Mount) ServicesInTrouble() []SignerOrDirectoryStatus {
	var services []SignerOrDirectoryStatus
	for _, s := range m.Signers {
		if NeedsAttention(s.Severity) {
			services = append(services, SignerOrDirectoryStatus{
				Mount:         m.Path,
				Kind:          KindSigner,
				Name:          s.Name,
				State:         string(s.DisplayState()),
				Severity:      s.Severity,
				Reason:        string(s.Reason),
				Message:       s.Message,
				RepairCommand: s.RepairCommand,
			})
		}
	}

	for _, d := range m.Directories {
		if NeedsAttention(d.Severity) {
			services = append(services, SignerOrDirectoryStatus{
				Mount:         m.Path,
				Kind:          KindDirectory,
				Name:          d.Name,
				State:         string(d.DisplayState()),
				Severity:      d.Severity,
				Reason:        string(d.Reason),
				Message:       d.Message,
				RepairCommand: d.RepairCommand,
			})
		}
	}

	return services
}
