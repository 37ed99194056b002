#!/usr/bin/env bash
# Runs the long tests, and ends with a summary. A failure skips no other part.
#
#   make soak             all parts, with a new seed
#   make soak-PART        one part
#   make soak SEED=1234   the choices of an earlier run
#
# The parts play long waits at the product's default pace, except with the race detector. Consecutive seeds choose each set-up, crash point,
# page and package in turn.
#
#   setups        each event of the simulation, on a fixed list of set-ups
#   years         three years of two set-ups that the seed chooses
#   crashes       every kind of fault at each crash point of a rotation and at a seventh of the others, and new pairs of faults
#   keys          every kind of fault at each crash point of a signer or a client secret, new sequences with tokens, and 1,000 secrets
#   sequences     new sequences of writes, checks, rotations and faults
#   proxies       new stories that search for a lockout by the proxy
#   playbooks     new stories of repeated writes. Run it after you change the rules for writes.
#   serving       new stories that compare what creds/ serves with what Oracle accepts. Run it after you change when a password is withheld.
#   incidents     new stories of overlapping faults. Run it after you change the notifier, or which problem a status shows.
#   mails         new stories of an operator who reads only the mails. Run it after you change the advice, the guard or the notifier.
#   pace          the galleries of mails, the healthy years, the stories of crashes and the tests of rotation, at the default pace
#   commands      every command of the agent with every kind of integration
#   properties    new cases of each short property test
#   samples       a year of notifications, and large samples of generated passwords
#   kills         more kills, lost leaders and rotations under load, on a real Vault
#   clusters      every upgrade by images, the test cluster's own tests, and commands for more users on a real Vault
#   alerts        the tests of the alert rules, at full length
#   browser       a quarter of the pages, on every display
#   race          the untagged tests of half of the packages in test/sim, cmd and podtest, with the race detector
#   race-sample   the tagged tests of a package that the seed chooses, with the race detector
#   vault         the build of Vault from source. After a change in tools/vault, run make vault-check, which also checks its module.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

parts=(
    setups years crashes keys sequences proxies playbooks serving incidents mails pace
    commands properties samples kills clusters alerts browser race race-sample vault
)

# Only a test that hangs should reach this limit, even on a slow machine. go test then prints its goroutines.
hang_limit=2h

seed=${SEED:-$((RANDOM + 1))}
unset SEED # the tests read it too
export SOAK_SEED=$seed RAPID_SEED=${seed}00000
export FULL_PACE=1 # see mounttest.Idle

# run_part NAME runs the tests of one part.
run_part() {
    case "$1" in
    setups) go_test -run '^TestInstallation$' ./test/sim/installation ;;
    years) SEED=$seed YEARS=3 SETUPS=2 go_test -v -run '^TestInstallation$' ./test/sim/installation ;;
    crashes) RAPID_CHECKS=60 go_test -short -run '^TestNoPasswordIsLost' ./test/sim/crashes ;;
    keys) RAPID_CHECKS=20 go_test -run '^TestNoKeyIsLost|^TestTokensInAnyOrder$|^TestClientSecret' ./rotation/tokens ;;
    sequences) RAPID_CHECKS=150 SEED=${seed}000 SEEDS=1000 go_test -run '^Test(Guard|ClientSecret)InAnyOrder$' ./test/sim/sequences ;;
    proxies) SEED=${seed}000 SEEDS=250 go_test -run '^TestSearch(ForLockout|WithReplicas)$' ./test/sim/proxies ;;
    playbooks) SEED=${seed}000 SEEDS=1000 go_test ./test/sim/playbooks ;;
    serving) SEED=${seed}000 SEEDS=600 go_test ./test/sim/serving ;;
    incidents) SEED=${seed}000 SEEDS=500 go_test -run '^TestIncidentsInAnyOrder$' ./test/sim/inbox ;;
    mails) SEED=${seed}000 SEEDS=500 go_test -run '^TestMailIsEnough$' ./test/sim/inbox ;;
    pace) go_test -skip '^TestNoPasswordIsLost|^TestIncidentsInAnyOrder$|^TestMailIsEnough$' ./test/sim/inbox ./test/sim/crashes ./rotation ;;
    commands) SEED=$seed go_test -run '^TestCommandsKeepPromises$' ./cmd/oracle-financials-agent ;;
    properties) RAPID_CHECKS=5000 go_test ./account ./agent ./agent/page ./internal/passwordgen ./rotation/store ./rotation/sweep ;;
    samples) go_test ./agent/notify ./internal/passwordgen ;;
    kills)
        SOAK_KILLS=40 SOAK_LEADERS=8 SOAK_ROTATIONS=30 \
            go_test -run 'DuringRotations|^TestApplicationOf' ./test/e2e/crashes ./test/e2e/consumers
        ;;
    clusters)
        SOAK_USERS=30 go_test -p 3 -run 'Cluster|UpgradeByImages|CommandsKeepPromises|UnderAQuota' \
            ./test/e2e/fleet ./test/e2e/engine ./test/vaultdev
        ;;
    alerts) SOAK=1 go_test -run '^TestAlertUnitTestsPass$' ./deploy/prometheus ;;
    browser)
        SOAK=1 scripts/tool.sh chromium axe -- go test -C tools/browser -vet=off -count=1 -timeout "$hang_limit" -run 'EveryPage|Pictures' .
        ;;
    race)
        # shellcheck disable=SC2046 # each package is an argument
        race_test -tags= $(go list ./test/sim/... ./cmd/... ./podtest | awk "NR % 2 == $seed % 2")
        ;;
    race-sample)
        # The skipped tests are too slow with the race detector. Shorter tests of their packages run the same code.
        local long='^TestInstallation$|HealthyYear|NoPasswordIsLostAtAnyCrashPoint|SweepLeavesNothingDue|ResumedProcessLosesNoPassword'
        # shellcheck disable=SC2046 # each package is an argument
        race_test -short -skip "$long" "$(pick $(tagged_packages))"
        ;;
    vault) scripts/tool.sh tools/vault ;;
    esac
}

go_test() {
    scripts/tool.sh vault -- go test -vet=off -tags sim,e2e -count=1 -timeout "$hang_limit" "$@"
}

# race_test ARGS... runs go test with the race detector. The full pace is left to the other parts, where it costs far less.
race_test() { scripts/tool.sh cc jq >/dev/null && CGO_ENABLED=1 FULL_PACE='' go_test -race "$@"; }

tagged_packages() {
    grep -rlE --include='*_test.go' '^//go:build (sim|e2e)' ./agent ./backend ./cmd ./oracle ./podtest ./rotation ./test/e2e ./test/sim |
        xargs -n 1 dirname | LC_ALL=C sort -u
}

# pick WORD... prints the word that the seed selects. Consecutive seeds select each in turn.
pick() {
    shift $((seed % $#))
    echo "$1"
}

die() {
    echo "error: $*" >&2
    exit 2
}

[[ $seed =~ ^[1-9][0-9]{0,8}$ ]] || die "SEED must be a number from 1 to 999999999"
summary='' failed=''
trap 'exit 130' INT # go test catches the signal, so the next part would start
for name in "${parts[@]}"; do
    [[ ${1:-$name} == "$name" ]] || continue
    echo "== make soak-$name SEED=$seed"
    began=$SECONDS result=ok
    if ! run_part "$name" </dev/null; then
        result=FAILED
        failed+=" soak-$name"
    fi
    printf -v summary '%s%-18s %4ds  %s\n' "$summary" "soak-$name" $((SECONDS - began)) "$result"
done
[[ -n $summary ]] || die "there is no part $1: choose one of ${parts[*]}"

printf '\n%s' "$summary"
if [[ -n $failed ]]; then
    echo "FAIL after ${SECONDS}s. To repeat what did not pass: make -k$failed SEED=$seed"
    exit 1
fi
echo "PASS in ${SECONDS}s, with SEED=$seed"
