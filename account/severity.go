package account

// Severity is how much a state matters.
type Severity string

// The severities.
const (
	SeverityCritical Severity = "critical" // act now, because applications cannot log in, or will soon be unable to
	SeverityWarning  Severity = "warning"  // look into the problem today
	SeverityUnknown  Severity = "unknown"  // nothing was verified
	SeverityOK       Severity = "ok"       // nothing to do
)

// Severities returns the severities that a verdict with this reason can have, the worst first. There are two if a verdict can be raised to
// critical from the reason's usual severity.
func (r Reason) Severities() []Severity {
	if r == ReasonPasswordLoginsEnded || r == ReasonUnverified || r == ReasonNeverChecked {
		return []Severity{SeverityCritical, r.row().severity}
	}
	return []Severity{r.row().severity}
}
