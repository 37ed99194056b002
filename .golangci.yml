# Run by `make lint` and `make fmt`, with the version that tools/lint/go.mod pins. Every linter says why it is here; what
# is exempted below says why it is.
version: "2"

linters:
  default: none
  enable:
    - errcheck      # an error nobody looked at
    - govet         # what the Go team calls a mistake
    - staticcheck   # the broadest set of real bugs, with few false alarms
    - unused        # code that nothing reaches
    - ineffassign   # a value assigned and never read
    - errorlint     # errors are compared with errors.Is and errors.As, and wrapped with %w
    - errname       # errors are named ErrX and XError, as a reader expects
    - bodyclose     # an unclosed body leaks a connection, and Oracle's are few
    - noctx         # whatever waits can be cancelled
    - contextcheck  # the context given is the one passed on
    - nilerr        # an error turned into nil by accident
    - exhaustive    # our lists of states, reasons and outcomes are closed: a switch covers all of one
    - depguard      # the arrows between the packages, seen in the editor; internal/arch holds them
    - forbidigo     # no printing and no sleeping in the source
    - gosec         # we hold passwords
    - loggercheck   # log keys come in pairs
    - sloglint      # the same for slog, and one way to write keys
    - promlinter    # metric names as Prometheus wants them
    - revive        # every exported name documented, and names as Go writes them
    - misspell      # comments are reviewed like code
    - unparam       # a parameter that is always the same is not one
    - nolintlint    # an exemption names its linter and its reason
    - funlen        # what does not fit a screen is two functions

  settings:
    errcheck:
      exclude-functions:
        - (io.ReadCloser).Close # a body that was read has nothing more to tell
        - fmt.Fprint # a terminal or page that is gone can't be told so
        - fmt.Fprintf
        - fmt.Fprintln
    exhaustive:
      # A default says what becomes of the rest.
      default-signifies-exhaustive: true
    funlen:
      lines: 80
      statements: -1
      ignore-comments: false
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
      # A rule here is what an editor can show early; internal/arch has the whole of it, indirect imports included.
      rules:
        vault-core:
          list-mode: lax
          deny:
            - pkg: github.com/hashicorp/vault
              desc: only Vault's API client and SDK are libraries; Vault itself is a program
          allow:
            - github.com/hashicorp/vault/api
            - github.com/hashicorp/vault/sdk
        nobody-imports-a-command:
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/cmd
              desc: a command is wiring; what others need belongs in a package
        not-in-the-product:
          files: ["**/plugin/*.go", "**/backend/*.go", "**/rotation/*.go", "**/oracle/*.go", "**/internal/generator/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/internal/oraclesim
              desc: the simulator is for tests and the demo
            - pkg: vault-plugin-secrets-oracle-financials/internal/vaultdev
              desc: a Vault of our own is for tests and the demo
        below-plugin:
          files: ["**/backend/*.go", "**/rotation/*.go", "**/oracle/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/plugin
              desc: calls go down, plugin -> backend -> rotation -> account -> oracle -> internal/secret
        below-backend:
          files: ["**/account/*.go", "**/rotation/sweep/*.go", "**/oracle/*.go", "**/internal/generator/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/backend
              desc: calls go down, plugin -> backend -> rotation -> account -> oracle -> internal/secret
            - pkg: github.com/hashicorp/vault
              desc: Vault ends at package rotation
        rotation:
          files: ["**/rotation/*.go", "!$test"]
          deny:
            - pkg: net/http
              desc: package oracle speaks HTTP
        oracle:
          files: ["**/oracle/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/rotation
              desc: calls go down, plugin -> backend -> rotation -> account -> oracle -> internal/secret
        generator:
          files: ["**/internal/generator/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials/rotation
              desc: it draws a password under the rules it is given; who knows them is not its business
            - pkg: vault-plugin-secrets-oracle-financials/oracle
              desc: it draws a password under the rules it is given; who knows them is not its business
        imports-nothing-of-ours:
          list-mode: lax
          files: ["**/internal/secret/*.go", "**/internal/vaultdev/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials
              desc: it stands alone
          allow:
            - vault-plugin-secrets-oracle-financials/internal/ports
        simulator:
          list-mode: lax
          files: ["**/internal/oraclesim/*.go", "**/internal/oraclesim/*/*.go", "!$test"]
          deny:
            - pkg: vault-plugin-secrets-oracle-financials
              desc: the simulator shares no type with us, so that a wrong field can't be wrong twice
          allow:
            - vault-plugin-secrets-oracle-financials/internal/oraclesim
            - vault-plugin-secrets-oracle-financials/internal/ports

  exclusions:
    rules:
      # Printing and waiting are what a command on a terminal does.
      - path: ^(cmd|scripts)/
        linters: [forbidigo]
        text: fmt\.Print
      # A test in a synctest bubble sleeps in no time.
      - path: (_test\.go|^(backend/mounttest|rotation/rotationtest|e2e/e2etest|internal/commandtest)/.*)$
        linters: [forbidigo]
        text: time\.Sleep
      # A table of cases is long without being hard to read; a test's request is cancelled by its end; a test knows the
      # files, commands and weak numbers it uses; a helper of one value today has two tomorrow.
      - path: (_test\.go|^(backend/mounttest|rotation/rotationtest|e2e/e2etest|internal/commandtest)/.*)$
        linters: [funlen, noctx, gosec, unparam]
      # Fakes inspect the storage with the test's context, because the request's may have ended.
      - path: ^(rotation/tests|e2e/guides)/
        linters: [contextcheck]
      # What a test closes at its end it has checked before.
      - path: (_test\.go|^(backend/mounttest|rotation/rotationtest|e2e/e2etest|internal/commandtest)/.*)$
        linters: [errcheck]
        text: Close
      # These start programs and open files whose paths come from the developer who runs them.
      - path: ^(internal/vaultdev|scripts|tools/bench)/
        linters: [gosec]
        text: G(204|304|702|703)

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable:
    - gofumpt   # gofmt, and fewer choices
    - goimports # standard library, others, ours
  settings:
    goimports:
      local-prefixes: [vault-plugin-secrets-oracle-financials]
    gofumpt:
      module-path: vault-plugin-secrets-oracle-financials
