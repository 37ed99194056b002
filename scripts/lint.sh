#!/usr/bin/env bash
# Runs the pinned golangci-lint (tools/lint/go.mod) with the given arguments, and builds it on first use.
#
#   scripts/lint.sh run ./...
#   scripts/lint.sh fmt --diff
#   scripts/lint.sh -C tools/browser run ./...   in another module
set -euo pipefail

program=$("$(dirname "${BASH_SOURCE[0]}")/tool.sh" golangci-lint)
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Each checkout has its own cache. A shared one returns findings with another checkout's paths, which no exclusion matches.
export GOLANGCI_LINT_CACHE=$PWD/bin/lint-cache
if [[ ${1:-} == -C ]]; then
    cd "$2"
    shift 2
fi
exec "$program" "$@"
