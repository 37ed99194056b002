#!/usr/bin/env bash
# Runs each fuzz target for the given time, and ends with those that failed. A failure skips no other target.
#
#   scripts/fuzz.sh 20s
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

duration=${1:?name the time for each target, such as 20s}

targets=$(grep -ro --include='*_test.go' --exclude-dir=bin '^func Fuzz[[:alnum:]_]*' ./* | sort) || {
    echo "error: no test file has a fuzz target" >&2
    exit 1
}

passed=0
failed=''
while IFS=': ' read -r file _ target; do
    package=${file%/*}
    echo "fuzz $package $target for $duration"
    if go test -vet=off -run '^$' -fuzz "^$target\$" -fuzztime "$duration" "$package" </dev/null; then
        passed=$((passed + 1))
    else
        failed+=$'\n'"  $package $target"
    fi
done <<<"$targets"

if [[ -n $failed ]]; then
    echo "FAIL: $passed fuzz targets passed, and these failed:$failed"
    exit 1
fi
echo "PASS: all $passed fuzz targets passed"
