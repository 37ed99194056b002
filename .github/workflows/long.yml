# Runs what CI leaves out, each week and on request. GitHub mails a failure to whoever last changed the schedule.
name: Long tests

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      seed:
        description: The SEED of an earlier make soak, to repeat its choices

permissions:
  contents: read

jobs:
  make:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        target: [soak, consumers, compat, fuzz, vuln]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the version comes from git describe
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true # otherwise vuln would report what the newest patch has fixed
          cache-dependency-path: "**/go.sum"
      # scripts/tool.sh gets Vault's releases, Terraform, OpenTofu and Mailpit from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.target != 'fuzz' && matrix.target != 'vuln'
        with:
          init-shell: none
      - uses: actions/setup-node@v6
        if: matrix.target == 'consumers'
        with:
          node-version: "26"
      # The scripts install packages only as root. The runner has Ansible and a JDK.
      - name: Install the consumers' packages
        if: matrix.target == 'consumers'
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends \
            jaxws libgoogle-gson-java prometheus-alertmanager python3-hvac python3-requests python3-zeep
      - run: make ${{ matrix.target }}
        env:
          SEED: ${{ matrix.target == 'soak' && inputs.seed || '' }}
      - name: Keep the inputs that failed
        if: failure() && matrix.target == 'fuzz'
        uses: actions/upload-artifact@v6
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz/"
