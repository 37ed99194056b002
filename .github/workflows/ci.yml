# Runs what .ci/run runs, with one job for each tier, and the README's test command on macOS.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The unit tests must pass with nothing but Go.
  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - run: go test ./...

  make:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        target: [test-smoke, test-sim, test-e2e, test-browser, race, check]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the version comes from git describe
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      # scripts/tool.sh builds Vault and the linter into this folder.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/vault-plugin-secrets-oracle-financials
          key: tools-${{ matrix.target }}-${{ hashFiles('tools/vault/**', 'tools/lint/**', 'scripts/tool*.sh') }}
      - run: make ${{ matrix.target }}

  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache-dependency-path: "**/go.sum"
      - uses: actions/cache@v5
        with:
          path: ~/.cache/vault-plugin-secrets-oracle-financials
          key: tools-macos-${{ hashFiles('tools/vault/**', 'scripts/tool*.sh') }}
      # Apple's make, bash and grep come first, as on a Mac without Homebrew.
      - run: PATH="$(go env GOROOT)/bin:/usr/bin:/bin:/usr/sbin:/sbin" make test
