package fusion

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A condition reports whether a row satisfies one comparison from the "q" or "finder" query parameter.
type condition func(row int) bool

// selectRows returns the rows of res that match both the "q" and the "finder" query parameter.
func selectRows(res Resource, query url.Values) []int {
	rows := make([]int, rowsPerResource)
	for i := range rows {
		rows[i] = i
	}
	for _, matches := range slices.Concat(parseQ(res, query.Get("q")), parseFinder(res, query.Get("finder"))) {
		rows = slices.DeleteFunc(rows, func(row int) bool { return !matches(row) })
	}
	return rows
}

// parseQ parses the "q" query parameter, such as "Supplier=ACME;InvoiceId>7". If a term is malformed or names an unknown attribute,
// no row matches. This ensures that a corrupted filter never returns more rows than intended.
func parseQ(res Resource, q string) []condition {
	if q == "" {
		return nil
	}

	syntax := regexp.MustCompile(`^(\w+)\s*(!=|<=|>=|[=<>]|(?i:\bLIKE\b))\s*(.*)$`)
	var conditions []condition
	for term := range strings.SplitSeq(strings.TrimSuffix(q, ";"), ";") {
		m := syntax.FindStringSubmatch(strings.TrimSpace(term))
		if m == nil || !slices.Contains(res.Attributes, m[1]) {
			return []condition{func(int) bool { return false }}
		}
		conditions = append(conditions, newCondition(res, slices.Index(res.Attributes, m[1]), m[2], strings.Trim(m[3], `'"`)))
	}

	return conditions
}

// parseFinder parses the "finder" query parameter, "Name;variable=value,variable=value". It ignores the finder's name. It also
// ignores variables that are not attributes of res, such as "mode" for ledgerBalances.
func parseFinder(res Resource, finder string) []condition {
	_, variables, _ := strings.Cut(finder, ";")
	var conditions []condition
	for variable := range strings.SplitSeq(variables, ",") {
		name, value, _ := strings.Cut(variable, "=")
		if name == "accountingPeriod" {
			name = "PeriodName"
		}
		if column := slices.IndexFunc(res.Attributes, func(a string) bool { return strings.EqualFold(a, name) }); column >= 0 {
			conditions = append(conditions, newCondition(res, column, "=", value))
		}
	}

	return conditions
}

// newCondition returns a condition that compares a column with operand. Column 0 is compared numerically, the others as text.
func newCondition(res Resource, column int, operator, operand string) condition {
	if strings.EqualFold(operator, "LIKE") {
		pattern, err := regexp.Compile("^" + strings.NewReplacer("%", ".*", `\*`, ".*").Replace(regexp.QuoteMeta(operand)) + "$")
		return func(row int) bool { return err == nil && pattern.MatchString(res.cell(row, column)) }
	}

	return func(row int) bool {
		order := strings.Compare(res.cell(row, column), operand)
		if key, err := strconv.Atoi(operand); err == nil && column == 0 {
			order = cmp.Compare(firstKey+row, key)
		}

		switch {
		case operator == "!=":
			return order != 0
		case order < 0:
			return strings.HasPrefix(operator, "<")
		case order > 0:
			return strings.HasPrefix(operator, ">")
		}
		return strings.HasSuffix(operator, "=")
	}
}

// cell returns the generated value of an attribute: the key in column 0, and otherwise a text such as "Supplier 7".
func (r Resource) cell(row, column int) string {
	if column == 0 {
		return strconv.Itoa(firstKey + row)
	}
	return r.Attributes[column] + " " + strconv.Itoa(row+1)
}
