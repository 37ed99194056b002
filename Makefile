# The options are part of SHELL, because make 3.81, which macOS has, ignores .SHELLFLAGS.
SHELL := bash -euo pipefail
.DEFAULT_GOAL := help
# With CDPATH, the scripts could change to a folder of the same name elsewhere.
unexport CDPATH
# These replace the user's settings, also those of go env -w, such as a workspace above this folder or -mod=vendor.
export GOWORK = off
export GO111MODULE = on
export GOFLAGS = -trimpath -buildvcs=false

VERSION ?= $(shell scripts/version.sh)
COMMIT ?= $(shell git rev-parse HEAD 2>/dev/null)
BUILD_TIME ?= $(shell git log -1 --no-show-signature --format=%cI 2>/dev/null)
FUZZTIME ?= 20s
SHORT ?= -short
BENCH ?=
COMPAT ?= 2.0.1 1.19.0
VULNDB ?=
MODULE := $(shell sed -n 's/^module //p' go.mod)
BUILT = version=$(VERSION) commit=$(COMMIT) buildTime=$(BUILD_TIME)
LDFLAGS = -s -w $(addprefix -X $(MODULE)/plugin., $(BUILT)) $(addprefix -X main., $(BUILT))

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: build
build: ## Build the plugin, the agent, the pod test and the simulator into bin/
	CGO_ENABLED=0 go build -ldflags '$(LDFLAGS)' -o bin/ ./cmd/...

.PHONY: vault
vault: ## Find a Vault to test with, or get one, once: from conda-forge with micromamba, else from source
	@scripts/tool.sh vault

# Modules beside the main one. Their tests need no race detector.
MODULES = tools/chart tools/openapi tools/release tools/bench tools/browser
TIERS = test test-all test-slow test-unit test-smoke test-sim test-e2e test-browser
# The packages with smoke tests, which the other tiers skip. ./* leaves out hidden folders, which --exclude-dir cannot do on macOS.
SMOKE = $(sort $(dir $(shell grep -rl --include='*_test.go' --exclude-dir=bin '^func TestSmoke' ./*)))

# These are the settings of a release, so each package is compiled once for all these targets, and no C compiler is needed.
# Tests open thousands of short connections, and post-quantum key exchanges would take a seventh of their time.
# Compilers and tests are short-lived. Collecting their garbage less often saves an eighth of the processor time.
TESTING = $(TIERS) compat race soak
COMPILING = $(TESTING) demo dev consumers vet lint chart-check vault-check
$(COMPILING) soak-%: export CGO_ENABLED = 0
$(COMPILING) soak-%: export GOGC = 400
$(TESTING) soak-%: export GODEBUG = tlsmlkem=0

# The tiers skip go test's own vet, because make lint runs all of it. Tests that build or start programs need -count=1, because the
# test cache does not see those programs. The two parts of test run together, after a build of what each would otherwise compile too.
.PHONY: $(TIERS)
test: ## Run the unit tests, a short simulation, and the main job on a real Vault
	@echo 'Compiling'
	@if go build ./plugin ./agent ./backend/mounttest && $(MAKE) --no-print-directory -s -k -j2 test-unit test-smoke; \
	then echo "PASS: all tests passed in $${SECONDS}s"; \
	else echo "FAIL: a test failed or could not run; see above"; exit 1; fi

test-all: test ## Run the tests of every tier
	$(MAKE) --no-print-directory test-slow

test-slow: ## Run what test-all adds to test: test-sim, test-e2e and test-browser
	scripts/tool.sh vault promtool prometheus jq chromium axe nginx -- $(MAKE) --no-print-directory -j3 test-browser test-e2e test-sim

# One package more than there are processors, because some tests wait.
test-unit:
	@echo 'Running the unit tests'
	go test -vet=off -p $$(($$(getconf _NPROCESSORS_ONLN) + 1)) ./... | grep --line-buffered -vF '[no test files]'

test-smoke:
	@echo 'Running a short simulation, and the main job on a real Vault'
	scripts/tool.sh vault -- go test -vet=off -tags sim,e2e -p 3 -count=1 -run '^TestSmoke' $(SMOKE)

# These run in fake time, so they can give way to tests that have deadlines.
test-sim: ## Run the tests with the tag sim: seeded searches, crash points, years of fake time
	nice scripts/test-tag.sh sim -vet=off $(SHORT) -skip '^TestSmoke' -timeout 45m

# Four packages at a time, because they mostly wait.
test-e2e: ## Run the tests with the tag e2e, which start Vault, Prometheus or a build, and those of the tools
	scripts/tool.sh vault promtool prometheus jq -- scripts/test-tag.sh e2e -vet=off $(SHORT) -skip '^TestSmoke' -p 4 -count=1 -timeout 30m
	for dir in $(filter-out tools/chart tools/browser,$(MODULES)); do go test -C "$$dir" -vet=off -count=1 -timeout 20m ./...; done

# CHROMIUM_VERSION makes the test cache notice another browser.
test-browser: ## Test the status page in Chromium
	scripts/tool.sh chromium axe nginx -- bash -c \
		'CHROMIUM_VERSION="$$("$$CHROMIUM_BIN" --version 2>/dev/null)" go test -C tools/browser -vet=off -timeout 20m ./...'

# This is no tier, because it compiles Kubernetes' types, which takes two minutes the first time.
.PHONY: chart-check
chart-check: ## Validate the Helm chart and the image against Kubernetes' types
	go test -C tools/chart -timeout 20m ./...

# The packages that start goroutines or share state between them. make soak-race adds tests of the whole product and of commands.
CONCURRENT = ./backend ./rotation/... ./oracle ./client ./internal/memnet ./internal/ports \
	./agent ./agent/engine ./agent/fleet ./agent/heartbeat ./agent/importer ./agent/vaultauth \
	./agent/notify ./agent/oneshot ./agent/proxy ./agent/receiver ./agent/web

# The simulations that search for bad orders of concurrent requests. The others take minutes each here, and are left to make soak.
SEARCHES = ./test/sim/proxies ./test/sim/sequences

# With -short, the searches play fewer cases. In the smoke tests, the plugin and the agent are built with the race detector too.
.PHONY: race
race: export CGO_ENABLED = 1
race: ## Run the concurrent packages, the searches and the main job on a real Vault with the race detector
	scripts/tool.sh cc -- go test -vet=off -race -timeout 30m $(CONCURRENT)
	SEEDS=60 go test -vet=off -race -tags sim -short -timeout 30m $(SEARCHES)
	scripts/tool.sh vault -- go test -vet=off -race -tags e2e -count=1 -run '^TestSmoke' $(filter ./test/e2e/%,$(SMOKE))

# docs/status-page.md uses three of them.
.PHONY: screenshots
screenshots: ## Save screenshots of the status page, for desktop, phone and paper, in bin/screenshots
	SCREENSHOTS="$$PWD/bin/screenshots" scripts/tool.sh chromium axe -- go test -C tools/browser -count=1 -run '^(TestPictures|TestPaper)$$' ./...
	cp bin/screenshots/fleet-desktop-light-first.png docs/images/estate.png
	cp bin/screenshots/fleet-locked-desktop-dark-first.png docs/images/integration.png
	cp bin/screenshots/fleet-phone-light-first.png docs/images/phone.png

.PHONY: check
check: fmt-check lint tidy-check shell-check chart-check ## Run what CI runs besides the tests

.PHONY: lint
lint: ## Run golangci-lint on every module; it includes the checks of go vet
	scripts/lint.sh run ./...
	for dir in $(MODULES); do scripts/lint.sh -C "$$dir" run ./...; done

.PHONY: vet
vet: ## Run only go vet
	go vet -tags sim,e2e ./...
	for dir in $(MODULES); do go vet -C "$$dir" ./...; done

.PHONY: fmt
fmt: ## Format the Go files
	scripts/lint.sh fmt

.PHONY: fmt-check
fmt-check: ## List the Go files that are not formatted
	scripts/lint.sh fmt --diff

.PHONY: tidy-check
tidy-check: ## Check that go.mod and go.sum are up to date in every module but Vault's
	for dir in . tools/lint $(MODULES); do echo "go mod tidy -diff in $$dir"; go mod tidy -C "$$dir" -diff; done

# With micromamba, the tests download a Vault, so only this target and make soak would notice that the build from source is broken.
.PHONY: vault-check
vault-check: ## Check the module tools/vault, and build Vault from it, as the tests do without micromamba
	go mod tidy -C tools/vault -diff
	scripts/tool.sh tools/vault

.PHONY: shell-check
shell-check: ## Check the shell scripts, if shellcheck is installed
	if command -v shellcheck >/dev/null; then shellcheck scripts/*.sh deploy/copies/*.sh deploy/systemd/*.sh docs/examples/practice/*.sh .ci/run; else echo "shellcheck is not installed: skipped"; fi

.PHONY: docs
docs: ## Write the API reference, docs/openapi.json and docs/codes.md from the code
	go run ./scripts/reference

.PHONY: consumers
consumers: ## Run the examples for Python, Java, Vault Agent, Vault Proxy, Terraform, OpenTofu, Ansible, Alertmanager and Mailpit, and SOAP clients
	scripts/consumers.sh

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME (20s)
	@scripts/fuzz.sh '$(FUZZTIME)'

.PHONY: pod-test
pod-test: ## Run the pod test from the source (ARGS=--help says how)
	go run -ldflags '$(LDFLAGS)' ./cmd/oracle-financials-podtest $(ARGS)

# COMPAT omits the version in tools/vault/release, because test-all runs on that one.
.PHONY: compat
compat: ## Run the tests that need a Vault on each version in COMPAT, from conda-forge, or on the program that VAULT_BIN names
	failed=; for vault in $(if $(VAULT_BIN),vault,$(addprefix vault-,$(COMPAT))); do \
		echo "compat $$vault"; \
		scripts/tool.sh "$$vault" promtool prometheus jq -- \
			go test -vet=off -tags e2e -p 4 -count=1 -timeout 30m ./test/e2e/... ./agent/engine ./agent/vaultauth ./test/vaultdev || \
			failed="$$failed $$vault"; \
	done; \
	if [[ -n $$failed ]]; then echo "failed on:$$failed" >&2; exit 1; fi

.PHONY: soak
soak: ## Run the long tests; soak-PART runs one part, and SEED repeats the choices of a run
	@scripts/soak.sh

soak-%:
	@scripts/soak.sh $*

# Not part of check, because it needs the network and its result changes without a commit.
.PHONY: vuln
vuln: ## Look for known vulnerabilities in the programs (VULNDB=URL names a mirror of Go's database)
	CGO_ENABLED=0 go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 $(if $(VULNDB),-db '$(VULNDB)') ./cmd/... ./client

# Each platform twice, the second time from another folder with an empty cache: about twenty minutes on two cores.
.PHONY: release
release: ## Build what is published into bin/release: five platforms, each twice and compared, two images, checksums, SBOM and licences
	go run -C tools/release . -version '$(VERSION)' -commit '$(COMMIT)' -time '$(BUILD_TIME)' -out "$$PWD/bin/release"

# For another machine: make package GOOS=linux GOARCH=arm64. The packaging tool itself is built for this machine.
.PHONY: package
package: ## Build one archive for one machine into bin/: the programs, the manual and checksums
	platform="$$(go env GOOS)_$$(go env GOARCH)"; GOOS='' GOARCH='' go run -C tools/release . -once -only "$$platform" \
		-version '$(VERSION)' -commit '$(COMMIT)' -time '$(BUILD_TIME)' -out "$$PWD/bin"

# The benchmark runs in this folder, because it builds the plugin from this module.
.PHONY: bench
bench: ## Compare the engine with an empty plugin and others, and write the figures into docs (BENCH=reads,sweep measures parts and writes nothing)
	go build -C tools/bench -o "$$PWD/bin/bench" .
	scripts/tool.sh vault nginx -- bin/bench -only '$(BENCH)'

.PHONY: demo
demo: ## Show the engine at work: a real Vault, a simulated Oracle, a lock and its mail, a rotation
	@scripts/tool.sh vault -- go run ./scripts/demo

.PHONY: dev
dev: ## Start Vault with the engine, a simulated Oracle and a mail server for the tutorial, until interrupted
	scripts/tool.sh vault -- go run ./scripts/dev

.PHONY: clean
clean: ## Remove what was built here (the tools' cache stays)
	rm -rf bin coverage coverage.out
	find . -name '*.test' -type f -not -path './.git/*' -delete
