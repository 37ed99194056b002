#!/usr/bin/env bash
# Runs only the tests of the files that have a build tag. go test -tags alone would repeat the other tests of their packages.
#
#   scripts/test-tag.sh TAG [FLAGS OF GO TEST]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

tag=${1:?name a build tag, such as sim or e2e}
shift

files=$(grep -rlE --include='*_test.go' --exclude-dir=bin "^//go:build (.* )?$tag( |\$)" ./* | grep -v '^\./tools/') || {
    echo "error: no test file has the build tag $tag" >&2
    exit 1
}
tests=$(xargs sed -nE 's/^func ((Test|Fuzz|Example)[[:alnum:]_]*)\(.*/\1/p' <<<"$files" | sort -u | paste -sd '|' -)
packages=$(xargs -n 1 dirname <<<"$files" | sort -u)

# shellcheck disable=SC2086 # each package is an argument
exec go test -tags "$tag" -run "^($tests)\$" "$@" $packages
