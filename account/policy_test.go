package account_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

func TestDefaultPolicy(t *testing.T) {
	t.Parallel()
	want := account.Policy{
		CheckPeriod: 15 * time.Minute, PasswordMaxAge: 90 * 24 * time.Hour, ExpiryWarning: 14 * 24 * time.Hour, FailureThreshold: 3,
		Limits: lockout.Limits{
			LoginFailureBudget: 2, OperatorLoginBudget: 2, OperatorLoginWindow: time.Hour, HoldPeriod: 24 * time.Hour,
			UnlockDelay: time.Hour,
		},
		PasswordLength: 24,
	}
	if got := account.DefaultPolicy(); got != want {
		t.Errorf("default = %+v, want %+v", got, want)
	}

	if err := account.DefaultPolicy().Validate(); err != nil {
		t.Error(err)
	}
}

// A validation is a change of the default policy and the expected error, which is empty for a valid policy.
type validation struct {
	change func(*account.Policy)
	want   string
}

func checkValidation(t *testing.T, tests map[string]validation) {
	t.Helper()
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := account.DefaultPolicy()
			test.change(&p)
			got := ""
			if err := p.Validate(); err != nil {
				got = err.Error()
			}

			if got != test.want {
				t.Errorf("Validate = %q, want %q", got, test.want)
			}
		})
	}
}

func TestValidate(t *testing.T) {
	t.Parallel()
	const (
		period   = "check_period must be from 1m to 36500d"
		hold     = "hold_period must be from 1m to 36500d, or 0 for never"
		window   = "operator_login_window must be from 1m to 36500d"
		age      = "password_max_age must be from 0s to 36500d"
		warning  = "expiry_warning must be from 0s to 36500d"
		delay    = "unlock_delay must be from 0s to 36500d"
		order    = "expiry_warning must be shorter than password_max_age, because otherwise every password is expiring from its first day: "
		unit     = ", and a number without a unit means seconds"
		both     = "check_period and check_schedule exclude each other: send one of them"
		cron     = "check_schedule: must be a cron expression of five fields in UTC (minute hour day month weekday), such as 0 6 * * 1-5, without TZ="
		never    = "check_schedule: matches no date, so correct the cron expression"
		failures = "failure_threshold must be from 1 to 1000"
		engine   = "login_failure_budget must be 1 or 2, because Oracle locks an account after about five failed logins"
		people   = "operator_login_budget must be 1 or 2, because Oracle locks an account after about five failed logins"
	)

	type policy = account.Policy
	checkValidation(t, map[string]validation{
		"the shortest period":                {func(p *policy) { p.CheckPeriod = time.Minute }, ""},
		"the longest period":                 {func(p *policy) { p.CheckPeriod = account.MaxPeriod }, ""},
		"a period too short":                 {func(p *policy) { p.CheckPeriod = time.Minute - 1 }, period},
		"a period too long":                  {func(p *policy) { p.CheckPeriod = account.MaxPeriod + 1 }, period},
		"no period":                          {func(p *policy) { p.CheckPeriod = 0 }, period},
		"a negative period":                  {func(p *policy) { p.CheckPeriod = -time.Hour }, period},
		"a schedule":                         {func(p *policy) { p.CheckPeriod, p.CheckSchedule = 0, "0 6 * * 1-5" }, ""},
		"a schedule and a period":            {func(p *policy) { p.CheckSchedule = "0 6 * * 1-5" }, both},
		"a wrong schedule and a period":      {func(p *policy) { p.CheckSchedule = "daily" }, both},
		"a wrong schedule":                   {func(p *policy) { p.CheckPeriod, p.CheckSchedule = 0, "daily" }, cron},
		"a schedule with a zone":             {func(p *policy) { p.CheckPeriod, p.CheckSchedule = 0, "TZ=UTC 0 6 * * *" }, cron},
		"a schedule of 30 February":          {func(p *policy) { p.CheckPeriod, p.CheckSchedule = 0, "0 0 30 2 *" }, never},
		"no second try":                      {func(p *policy) { p.HoldPeriod = 0 }, ""},
		"the shortest hold":                  {func(p *policy) { p.HoldPeriod = time.Minute }, ""},
		"the longest hold":                   {func(p *policy) { p.HoldPeriod = account.MaxPeriod }, ""},
		"a hold too short":                   {func(p *policy) { p.HoldPeriod = time.Minute - 1 }, hold},
		"a hold too long":                    {func(p *policy) { p.HoldPeriod = account.MaxPeriod + 1 }, hold},
		"a negative hold":                    {func(p *policy) { p.HoldPeriod = -1 }, hold},
		"no unlock delay":                    {func(p *policy) { p.UnlockDelay = 0 }, ""},
		"the longest unlock delay":           {func(p *policy) { p.UnlockDelay = account.MaxPeriod }, ""},
		"an unlock delay too long":           {func(p *policy) { p.UnlockDelay = account.MaxPeriod + 1 }, delay},
		"a negative unlock delay":            {func(p *policy) { p.UnlockDelay = -1 }, delay},
		"the shortest window":                {func(p *policy) { p.OperatorLoginWindow = time.Minute }, ""},
		"no window":                          {func(p *policy) { p.OperatorLoginWindow = 0 }, window},
		"a window too short":                 {func(p *policy) { p.OperatorLoginWindow = time.Minute - 1 }, window},
		"a window too long":                  {func(p *policy) { p.OperatorLoginWindow = account.MaxPeriod + 1 }, window},
		"a password that never expires":      {func(p *policy) { p.PasswordMaxAge = 0 }, ""},
		"a password of 9,999 days":           {func(p *policy) { p.PasswordMaxAge = 9999 * account.Day }, ""},
		"the oldest password":                {func(p *policy) { p.PasswordMaxAge = account.MaxPeriod }, ""},
		"an age too long":                    {func(p *policy) { p.PasswordMaxAge = account.MaxPeriod + 1 }, age},
		"a negative age":                     {func(p *policy) { p.PasswordMaxAge = -1 }, age},
		"no warning":                         {func(p *policy) { p.ExpiryWarning = 0 }, ""},
		"a warning right below the age":      {func(p *policy) { p.ExpiryWarning = p.PasswordMaxAge - 1 }, ""},
		"a warning as long as the age":       {func(p *policy) { p.ExpiryWarning = p.PasswordMaxAge }, order + "they are 90d and 90d" + unit},
		"a warning longer than the age":      {func(p *policy) { p.PasswordMaxAge = 7 * account.Day }, order + "they are 14d and 7d" + unit},
		"a warning that waits for no expiry": {func(p *policy) { p.PasswordMaxAge, p.ExpiryWarning = 0, 100*account.Day }, ""},
		"a warning too long":                 {func(p *policy) { p.ExpiryWarning = account.MaxPeriod + 1 }, warning},
		"a negative warning":                 {func(p *policy) { p.ExpiryWarning = -1 }, warning},
		"two wrong, one sentence at a time":  {func(p *policy) { p.PasswordMaxAge, p.ExpiryWarning = -1, -1 }, age},
		"one failure":                        {func(p *policy) { p.FailureThreshold = 1 }, ""},
		"as many failures as allowed":        {func(p *policy) { p.FailureThreshold = 1000 }, ""},
		"no failure":                         {func(p *policy) { p.FailureThreshold = 0 }, failures},
		"too many failures":                  {func(p *policy) { p.FailureThreshold = 1001 }, failures},
		"a budget of one":                    {func(p *policy) { p.LoginFailureBudget, p.OperatorLoginBudget = 1, 1 }, ""},
		"no budget of the engine's":          {func(p *policy) { p.LoginFailureBudget = 0 }, engine},
		"a budget of three":                  {func(p *policy) { p.LoginFailureBudget = 3 }, engine},
		"no budget of people's":              {func(p *policy) { p.OperatorLoginBudget = 0 }, people},
		"a budget of three of people's":      {func(p *policy) { p.OperatorLoginBudget = 3 }, people},
		"a policy of zeros":                  {func(p *policy) { *p = policy{} }, period},
	})
}

// The budgets of the engine and of operators together stay below the five refused logins that lock an account.
func TestBudgetsTogetherDoNotLock(t *testing.T) {
	t.Parallel()
	const locks = 5
	if 2*lockout.MaxLoginBudget >= locks {
		t.Errorf("the two largest budgets together are %d", 2*lockout.MaxLoginBudget)
	}
}

func TestExpiry(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		age time.Duration
		set time.Time
		end time.Time
	}{
		"90 days of 24 hours":   {90 * account.Day, accounttest.Start, accounttest.Start.Add(90 * 24 * time.Hour)},
		"over a leap day":       {account.Day, time.Date(2028, 2, 28, 12, 0, 0, 0, time.UTC), time.Date(2028, 2, 29, 12, 0, 0, 0, time.UTC)},
		"in another zone":       {account.Day, accounttest.Start.In(time.FixedZone("", 3600)), accounttest.Start.Add(24 * time.Hour)},
		"a second":              {time.Second, accounttest.Start, accounttest.Start.Add(time.Second)},
		"the longest age":       {account.MaxPeriod, accounttest.Start, accounttest.Start.Add(account.MaxPeriod)},
		"a password that stays": {0, accounttest.Start, time.Time{}},
		"a date nobody knows":   {90 * account.Day, time.Time{}, time.Time{}},
	}

	for name, test := range tests {
		one := accounttest.Snapshot()
		one.Policy.PasswordMaxAge, one.Integration.PasswordSetAt = test.age, test.set
		if got := one.Expiry(); !got.Equal(test.end) {
			t.Errorf("%s: %v, want %v", name, got, test.end)
		}
	}
}

// The key shows whether a stored check time was computed from the current schedule.
func TestCheckScheduleKey(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, p := range []account.Policy{
		checkingEvery(time.Hour), checkingEvery(61 * time.Minute), checkingEvery(time.Hour + 1), checkingBy("0 * * * *"),
		checkingBy("0 */1 * * *"), checkingBy("1h0m0s"),
	} {
		if seen[p.CheckScheduleKey()] {
			t.Errorf("key %q is not the schedule's own", p.CheckScheduleKey())
		}
		seen[p.CheckScheduleKey()] = true
	}

	same := checkingEvery(time.Hour)
	same.FailureThreshold, same.ExpiryWarning = 9, 0
	if same.CheckScheduleKey() != checkingEvery(time.Hour).CheckScheduleKey() {
		t.Error("the key depends on more than the schedule")
	}
}

func TestValidateRotation(t *testing.T) {
	t.Parallel()
	const (
		period = "rotation_period must be from 1m to 36500d, or 0 for none"
		window = "rotation_window must be from 1h to 36500d, or 0 for none"
		alone  = "rotation_window needs rotation_schedule: send both, or no window"
		both   = "rotation_period and rotation_schedule exclude each other: send one of them"
		cron   = "rotation_schedule: must be a cron expression of five fields in UTC (minute hour day month weekday), such as 0 6 * * 1-5, without TZ="
		never  = "rotation_schedule: matches no date, so correct the cron expression"
		before = "rotate_before_expiry must be from 1m to 36500d, or 0 for never"
		age    = "rotate_before_expiry needs a password_max_age, because passwords never expire in this policy: send one, or 0 for rotate_before_expiry"
		order  = "rotate_before_expiry must be shorter than password_max_age by 1m or more, " +
			"because otherwise every password is rotated as soon as it is set"
		name   = `password_policy must be the name of a Vault password policy: letters, digits, "_", "-", "." and "/", at most 128 characters`
		length = "password_length must be from 16 to 64"
	)

	type policy = account.Policy
	checkValidation(t, map[string]validation{
		"the shortest period":                   {func(p *policy) { p.RotationPeriod = time.Minute }, ""},
		"the longest period":                    {func(p *policy) { p.RotationPeriod = account.MaxPeriod }, ""},
		"a period too short":                    {func(p *policy) { p.RotationPeriod = time.Minute - 1 }, period},
		"a period too long":                     {func(p *policy) { p.RotationPeriod = account.MaxPeriod + 1 }, period},
		"a negative period":                     {func(p *policy) { p.RotationPeriod = -1 }, period},
		"a period longer than the age":          {func(p *policy) { p.RotationPeriod = 2 * p.PasswordMaxAge }, ""},
		"a schedule":                            {func(p *policy) { p.RotationSchedule = "0 2 1 * *" }, ""},
		"a schedule with a period":              {func(p *policy) { p.RotationSchedule, p.RotationPeriod = "0 2 1 * *", time.Hour }, both},
		"a wrong schedule with a period":        {func(p *policy) { p.RotationSchedule, p.RotationPeriod = "monthly", time.Hour }, both},
		"a wrong schedule":                      {func(p *policy) { p.RotationSchedule = "monthly" }, cron},
		"a schedule with a zone":                {func(p *policy) { p.RotationSchedule = "TZ=UTC 0 2 1 * *" }, cron},
		"a schedule of 30 February":             {func(p *policy) { p.RotationSchedule = "0 0 30 2 *" }, never},
		"a schedule of 29 February":             {func(p *policy) { p.RotationSchedule = "0 0 29 2 *" }, ""},
		"a rotation and a check by cron":        {func(p *policy) { p.CheckPeriod, p.CheckSchedule, p.RotationSchedule = 0, "0 6 * * *", "0 2 * * *" }, ""},
		"the shortest window":                   {func(p *policy) { p.RotationSchedule, p.RotationWindow = "0 2 * * *", time.Hour }, ""},
		"the longest window":                    {func(p *policy) { p.RotationSchedule, p.RotationWindow = "0 2 * * *", account.MaxPeriod }, ""},
		"a window too short":                    {func(p *policy) { p.RotationSchedule, p.RotationWindow = "0 2 * * *", time.Hour-1 }, window},
		"a window too long":                     {func(p *policy) { p.RotationSchedule, p.RotationWindow = "0 2 * * *", account.MaxPeriod+1 }, window},
		"a negative window":                     {func(p *policy) { p.RotationSchedule, p.RotationWindow = "0 2 * * *", -time.Hour }, window},
		"a window without a schedule":           {func(p *policy) { p.RotationWindow = time.Hour }, alone},
		"a window of a period":                  {func(p *policy) { p.RotationPeriod, p.RotationWindow = account.Day, time.Hour }, alone},
		"the shortest time before the expiry":   {func(p *policy) { p.RotateBeforeExpiry = time.Minute }, ""},
		"the longest time before the expiry":    {func(p *policy) { p.RotateBeforeExpiry = p.PasswordMaxAge - time.Minute }, ""},
		"too short a time before the expiry":    {func(p *policy) { p.RotateBeforeExpiry = time.Minute - 1 }, before},
		"too long a time before the expiry":     {func(p *policy) { p.PasswordMaxAge, p.RotateBeforeExpiry = account.MaxPeriod, account.MaxPeriod+1 }, before},
		"a negative time before the expiry":     {func(p *policy) { p.RotateBeforeExpiry = -time.Hour }, before},
		"a time before the expiry near the age": {func(p *policy) { p.RotateBeforeExpiry = p.PasswordMaxAge - time.Minute + 1 }, order},
		"a time before the expiry as the age":   {func(p *policy) { p.RotateBeforeExpiry = p.PasswordMaxAge }, order},
		"a time before no expiry":               {func(p *policy) { p.PasswordMaxAge, p.ExpiryWarning, p.RotateBeforeExpiry = 0, 0, time.Hour }, age},
		"every reason to rotate": {func(p *policy) {
			p.RotationSchedule, p.RotationWindow, p.RotateBeforeExpiry = "0 2 * * *", time.Hour, account.Day
		}, ""},
		"disabled, with a schedule":             {func(p *policy) { p.RotationPeriod, p.DisableAutomatedRotation = account.Day, true }, ""},
		"disabled, and wrong all the same":      {func(p *policy) { p.RotationPeriod, p.DisableAutomatedRotation = 1, true }, period},
		"a password policy":                     {func(p *policy) { p.PasswordPolicy = "oracle-fusion_v2.1" }, ""},
		"a password policy in a folder":         {func(p *policy) { p.PasswordPolicy = "finance/oracle" }, ""},
		"the longest name":                      {func(p *policy) { p.PasswordPolicy = strings.Repeat("p", 128) }, ""},
		"a name too long":                       {func(p *policy) { p.PasswordPolicy = strings.Repeat("p", 129) }, name},
		"a name with a space":                   {func(p *policy) { p.PasswordPolicy = "oracle fusion" }, name},
		"a name with a new line":                {func(p *policy) { p.PasswordPolicy = "oracle\n" }, name},
		"a name that begins with ..":            {func(p *policy) { p.PasswordPolicy = "../../core/master" }, name},
		"a name of two dots":                    {func(p *policy) { p.PasswordPolicy = ".." }, name},
		"a name that begins with a dash":        {func(p *policy) { p.PasswordPolicy = "-policy" }, name},
		"a name with .. inside":                 {func(p *policy) { p.PasswordPolicy = "a/../b" }, name},
		"a name with an empty part":             {func(p *policy) { p.PasswordPolicy = "a//b" }, name},
		"a name that ends in a slash":           {func(p *policy) { p.PasswordPolicy = "a/" }, name},
		"a name with a letter beyond ASCII":     {func(p *policy) { p.PasswordPolicy = "ünï" }, name},
		"the shortest password":                 {func(p *policy) { p.PasswordLength = 16 }, ""},
		"the longest password":                  {func(p *policy) { p.PasswordLength = 64 }, ""},
		"a password too short":                  {func(p *policy) { p.PasswordLength = 15 }, length},
		"a password too long":                   {func(p *policy) { p.PasswordLength = 65 }, length},
		"no length":                             {func(p *policy) { p.PasswordLength = 0 }, length},
		"a wrong length of a policy's password": {func(p *policy) { p.PasswordPolicy, p.PasswordLength = "p", 3 }, length},
	})
}

// A policy stored without the rotation fields rotates nothing and keeps the default password length.
func TestPolicyWithoutRotationFieldsRotatesNothing(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	if err := json.Unmarshal([]byte(`{"check_period":7200000000000,"check_schedule":"","password_max_age":0,"failure_threshold":3}`), &p); err != nil {
		t.Fatal(err)
	}

	if err := p.Validate(); err != nil {
		t.Errorf("Validate() = %v, want nil", err)
	}
	if p.PasswordLength != 24 {
		t.Errorf("PasswordLength = %d, want 24", p.PasswordLength)
	}
	if key := p.RotationScheduleKey(); key != "" {
		t.Errorf("RotationScheduleKey() = %q, want none", key)
	}
	if p.CheckPeriod != 2*time.Hour {
		t.Errorf("CheckPeriod = %v, want 2h", p.CheckPeriod)
	}
}

// Later versions must be able to read the rotation fields under these names.
func TestRotationFieldsKeepStoredNames(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	const stored = `{"rotation_period":1,"rotation_schedule":"s","rotation_window":2,"rotate_before_expiry":3,
		"disable_automated_rotation":true,"password_policy":"p","password_length":4}`
	if err := json.Unmarshal([]byte(stored), &p); err != nil {
		t.Fatal(err)
	}
	want := account.DefaultPolicy()
	want.RotationPeriod = 1
	want.RotationSchedule = "s"
	want.RotationWindow = 2
	want.RotateBeforeExpiry = 3
	want.DisableAutomatedRotation, want.PasswordPolicy, want.PasswordLength = true, "p", 4

	if p != want {
		t.Errorf("read as %+v, want %+v", p, want)
	}
}

func TestRotationScheduleKey(t *testing.T) {
	t.Parallel()
	change := func(change func(*account.Policy)) account.Policy {
		p := account.DefaultPolicy()
		change(&p)
		return p
	}

	seen := map[string]string{}
	for name, p := range map[string]account.Policy{
		"nothing":                   account.DefaultPolicy(),
		"an hour":                   change(func(p *account.Policy) { p.RotationPeriod = time.Hour }),
		"an hour and a bit":         change(func(p *account.Policy) { p.RotationPeriod = time.Hour + 1 }),
		"hourly":                    change(func(p *account.Policy) { p.RotationSchedule = "0 * * * *" }),
		"hourly in other words":     change(func(p *account.Policy) { p.RotationSchedule = "0 */1 * * *" }),
		"hourly, with a window":     change(func(p *account.Policy) { p.RotationSchedule, p.RotationWindow = "0 * * * *", time.Hour }),
		"hourly, and before expiry": change(func(p *account.Policy) { p.RotationSchedule, p.RotateBeforeExpiry = "0 * * * *", time.Hour }),
		"before expiry":             change(func(p *account.Policy) { p.RotateBeforeExpiry = time.Hour }),
		"long before expiry":        change(func(p *account.Policy) { p.RotateBeforeExpiry = 2 * time.Hour }),
		"before another expiry":     change(func(p *account.Policy) { p.RotateBeforeExpiry, p.PasswordMaxAge = time.Hour, 30*account.Day }),
	} {
		if other, found := seen[p.RotationScheduleKey()]; found {
			t.Errorf("%s and %s have the key %q", name, other, p.RotationScheduleKey())
		}
		seen[p.RotationScheduleKey()] = name
	}

	if seen[""] != "nothing" {
		t.Errorf("the empty key is that of %q", seen[""])
	}

	disabled := change(func(p *account.Policy) { p.RotationPeriod, p.DisableAutomatedRotation = time.Hour, true })
	if disabled.RotationScheduleKey() != "" {
		t.Errorf("disabled, the key is %q", disabled.RotationScheduleKey())
	}

	same := change(func(p *account.Policy) {
		p.RotationPeriod, p.PasswordLength, p.PasswordMaxAge = time.Hour, 40, 30*account.Day
	})
	if seen[same.RotationScheduleKey()] != "an hour" {
		t.Errorf("the key %q depends on more than the schedule", same.RotationScheduleKey())
	}
}
