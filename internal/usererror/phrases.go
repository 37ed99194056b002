package usererror

// The agent replaces or removes these parts of an error, which have no code of their own. It must work with the engine's next version, so
// they must not change. TestReleasedPhrasesStay in package backend lists all such phrases.
const (
	// SkipLoginHint ends the error of a write that could not reach Oracle. Commands without that field replace it.
	SkipLoginHint = "To store it anyway, send verify_connection=false."

	// FileHint ends the error about a rejected secret that looks like the name of a file. Without the @, the vault command sends that name.
	FileHint = "; if you meant a file, put @ before its name, as in password=@FILE"
)
