package account

// Severities returns the severities that a verdict with this reason can have, the worst first. See Verdict.Raised.
func (r Reason) Severities() []Severity {
	if r == ReasonPasswordsEnded || r == ReasonUnverified || r == ReasonNeverChecked {
		return []Severity{SeverityCritical, r.row().severity}
	}
	return []Severity{r.row().severity}
}
