package usererror

import (
	"fmt"
	"strings"
)

// maxNamed limits the number of names in an error.
const maxNamed = 10

// SomeOf joins the first maxNamed names with commas and adds the number of remaining ones.
func SomeOf(names []string) string {
	if len(names) <= maxNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
}
