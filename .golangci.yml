# Used by `make lint` and `make fmt`, with the version that tools/lint/go.mod pins.
version: "2"

run:
  build-tags: [sim, e2e]

linters:
  default: none
  enable:
    - errcheck      # unchecked errors
    - govet         # the checks of go vet
    - staticcheck   # many kinds of bugs, with few false alarms
    - unused        # unreachable code
    - ineffassign   # values that are assigned and never read
    - errorlint     # errors are compared with errors.Is and errors.As, and wrapped with %w
    - errname       # errors are named ErrX and XError
    - bodyclose     # an unclosed body leaks a connection
    - noctx         # requests and commands can be cancelled
    - contextcheck  # a function passes on the context that it was given
    - nilerr        # an error that is turned into nil by accident
    - exhaustive    # a switch covers every state, reason or outcome
    - depguard      # which packages may import which
    - forbidigo     # no printing, sleeping or time.Now in the product, and no storage outside the store
    - gosec         # common security mistakes
    - loggercheck   # log keys and values come in pairs
    - sloglint      # the same for slog, and one style of keys
    - promlinter    # metric names follow Prometheus' conventions
    - revive        # exported names are documented, and names follow Go's conventions
    - misspell      # spelling in comments and strings
    - unparam       # parameters that always have the same value
    - nolintlint    # an exemption names its linter and its reason
    - funlen        # functions have at most 80 lines
    - lll           # lines have at most 160 columns

  settings:
    errcheck:
      exclude-functions:
        - (io.ReadCloser).Close # closing a body that was read cannot lose data
        - fmt.Fprint # there is nowhere to report that a terminal or page is gone
        - fmt.Fprintf
        - fmt.Fprintln
    exhaustive:
      default-signifies-exhaustive: true
    funlen:
      lines: 80
      statements: -1
      ignore-comments: false
    lll:
      line-length: 160
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
    sloglint:
      no-mixed-args: true
      static-msg: true
      key-naming-case: snake
    loggercheck:
      no-printf-like: true
      rules: # the linter does not know hclog by itself
        - (github.com/hashicorp/go-hclog.Logger).Trace
        - (github.com/hashicorp/go-hclog.Logger).Debug
        - (github.com/hashicorp/go-hclog.Logger).Info
        - (github.com/hashicorp/go-hclog.Logger).Warn
        - (github.com/hashicorp/go-hclog.Logger).Error
        - (github.com/hashicorp/go-hclog.Logger).With
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print(f|ln)?$
          msg: the plugin's standard output belongs to Vault's handshake; log, or write to a writer that was passed in
        - pattern: ^time\.Sleep$
          msg: wait on a context, a timer or a condition, so that it can be cancelled and tested
        - pattern: ^time\.Now$
          msg: use clock.Now for a time that may be stored or decides what is due, and clock.Monotonic to measure a wait
        - pattern: ^logical\.Storage\.(Get|Put|Delete|List)$
          msg: only rotation/store uses storage
        - pattern: ^rapid\.Check$
          msg: use propertytest.Check, which draws the same cases in every run
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: var-naming
        - name: receiver-naming
        - name: error-strings
        - name: error-naming
        - name: errorf
        - name: context-as-argument
        - name: context-keys-type
        - name: indent-error-flow
        - name: superfluous-else
        - name: early-return
        - name: redefines-builtin-id
        - name: unexported-return
        - name: unreachable-code
        - name: empty-block
        - name: var-declaration
        - name: dot-imports
        - name: blank-imports
    depguard:
      # The compiler refuses import cycles, so a layer cannot import one above it. These rules add what cycles do not prevent.
      rules:
        vault-core:
          list-mode: lax
          deny:
            - { pkg: github.com/hashicorp/vault, desc: "only Vault's API client and SDK are libraries" }
          allow:
            - github.com/hashicorp/vault/api
            - github.com/hashicorp/vault/sdk
        no-test-support-in-the-product:
          files:
            - "${base-path}/cmd/vault-plugin-secrets-oracle-financials/*.go"
            - "${base-path}/cmd/oracle-financials-agent/*.go"
            - "${base-path}/cmd/oracle-financials-podtest/*.go"
            - "${base-path}/podtest/*.go"
            - "${base-path}/agent/**"
            - "${base-path}/plugin/*.go"
            - "${base-path}/backend/*.go"
            - "${base-path}/rotation/**"
            - "${base-path}/account/*.go"
            - "${base-path}/account/lockout/*.go"
            - "${base-path}/account/wording/*.go"
            - "${base-path}/oracle/*.go"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/oraclesim, desc: "it is for tests and the demo" }
            - { pkg: vault-plugin-secrets-oracle-financials/test/, desc: "it is for tests and the demo" }
            - { pkg: vault-plugin-secrets-oracle-financials/internal/memnet, desc: "it is for tests and the demo" }
            - { pkg: vault-plugin-secrets-oracle-financials/internal/propertytest, desc: "it is for tests" }
            - { pkg: vault-plugin-secrets-oracle-financials/scripts, desc: "it is for tests and the demo" }
        engine-without-agent:
          files:
            - "${base-path}/plugin/*.go"
            - "${base-path}/backend/*.go"
            - "${base-path}/rotation/**"
            - "${base-path}/account/*.go"
            - "${base-path}/account/lockout/*.go"
            - "${base-path}/account/wording/*.go"
            - "${base-path}/oracle/*.go"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/agent, desc: "the plugin and the agent are separate programs" }
            - { pkg: vault-plugin-secrets-oracle-financials/client, desc: "it is for applications" }
        agent-without-engine:
          files:
            - "${base-path}/cmd/oracle-financials-agent/*.go"
            - "${base-path}/agent/**"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/plugin, desc: "the agent reaches the engine through Vault's API" }
            - { pkg: vault-plugin-secrets-oracle-financials/backend, desc: "the agent reaches the engine through Vault's API" }
            - { pkg: vault-plugin-secrets-oracle-financials/rotation, desc: "the agent reaches the engine through Vault's API" }
        without-vault:
          files:
            - "${base-path}/account/*.go"
            - "${base-path}/account/lockout/*.go"
            - "${base-path}/account/wording/*.go"
            - "${base-path}/oracle/*.go"
            - "${base-path}/rotation/sweep/*.go"
            - "${base-path}/internal/{clock,evidence,passwordgen,secret}/*.go"
            - "${base-path}/oraclesim/**"
            - "${base-path}/agent/{config,estate,heartbeat,metrics,notify,output,page,receiver,web}/*.go"
            - "!$test"
          deny:
            - { pkg: github.com/hashicorp/vault, desc: "this package must work without Vault" }
            - { pkg: vault-plugin-secrets-oracle-financials/agent/engine, desc: "it imports Vault" }
            - { pkg: vault-plugin-secrets-oracle-financials/agent/vaultauth, desc: "it imports Vault" }
            - { pkg: vault-plugin-secrets-oracle-financials/client, desc: "it imports Vault" }
            - { pkg: vault-plugin-secrets-oracle-financials/rotation/store, desc: "it imports Vault" }
        without-http:
          files:
            - "${base-path}/account/*.go"
            - "${base-path}/account/lockout/*.go"
            - "${base-path}/account/wording/*.go"
            - "${base-path}/rotation/**"
            - "!$test"
          deny:
            - { pkg: net/http, desc: "package oracle sends the requests" }
        without-locks:
          files:
            - "${base-path}/account/*.go"
            - "${base-path}/account/lockout/*.go"
            - "${base-path}/account/wording/*.go"
            - "${base-path}/rotation/patch/*.go"
            - "${base-path}/backend/*.go"
            - "!$test"
          deny:
            - { pkg: sync$, desc: "package rotation owns the locks" }
        lockout:
          list-mode: lax
          files:
            - "${base-path}/account/lockout/*.go"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/, desc: "the guard must be readable without the rest of the engine" }
          allow:
            - vault-plugin-secrets-oracle-financials/internal/clock
            - vault-plugin-secrets-oracle-financials/oracle
        client:
          list-mode: lax
          files:
            - "${base-path}/client/*.go"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/, desc: "applications should get few dependencies" }
          allow:
            - vault-plugin-secrets-oracle-financials/internal/clock
            - vault-plugin-secrets-oracle-financials/internal/evidence
            - vault-plugin-secrets-oracle-financials/internal/netproxy
        internal:
          list-mode: lax
          files:
            - "${base-path}/internal/**"
            - "!${base-path}/internal/passwordgen/rule_sets_test.go" # the simulator judges the generated passwords
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/, desc: "every folder may import internal, so it imports none of them" }
          allow:
            - vault-plugin-secrets-oracle-financials/internal/
        simulator:
          list-mode: lax
          files:
            - "${base-path}/oraclesim/**"
            - "!$test"
          deny:
            - { pkg: vault-plugin-secrets-oracle-financials/, desc: "with shared code, the simulator would repeat the mistakes of the product" }
          allow:
            - vault-plugin-secrets-oracle-financials/internal/memnet
            - vault-plugin-secrets-oracle-financials/oraclesim
            - vault-plugin-secrets-oracle-financials/internal/ports

  exclusions:
    rules:
      # Commands print to the terminal.
      - path: ^(cmd|docs/examples|scripts|tools/release)/
        linters: [forbidigo]
        text: fmt\.Print
      - path: ^rotation/store/
        linters: [forbidigo]
        text: only rotation/store
      # Only the plugin, the agent and the client run through steps of the wall clock.
      - path-except: ^(account|agent|backend|client|oracle|plugin|rotation|cmd/(oracle-financials-agent|vault-plugin-[^/]*))/
        linters: [forbidigo]
        text: use clock\.Now
      - path: ^agent/(receiver/receiverfake|engine/enginetest)/
        linters: [forbidigo]
        text: use clock\.Now
      # Tests sleep in fake time, and inspect storage.
      - path: &tests (_test\.go|^(agent/page/pagetest|backend/mounttest|test/e2e/e2etest|test/commandtest)/.*)$
        linters: [forbidigo]
        text: time\.Sleep|only rotation/store|use clock\.Now
      # Tests have long tables, requests that end with the test, and files, commands and random numbers of their own.
      - path: *tests
        linters: [funlen, noctx, gosec, unparam]
      # Tests check results before they close anything.
      - path: *tests
        linters: [errcheck]
        text: Close
      # These tests use the test's context, because the request's may have ended.
      - path: ^(rotation/settle_.*_test\.go$|test/e2e/guides/)
        linters: [contextcheck]
      # These start programs and open files whose paths come from the developer who runs them.
      - path: ^(test/vaultdev|scripts|tools/bench|tools/release)/
        linters: [gosec]
        text: G(204|304|702|703)

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable:
    - gofumpt   # a stricter gofmt
    - goimports # imports in three groups: standard library, other modules, this module
  settings:
    goimports:
      local-prefixes: [vault-plugin-secrets-oracle-financials]
    gofumpt:
      module-path: vault-plugin-secrets-oracle-financials
