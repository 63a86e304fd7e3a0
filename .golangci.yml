# golangci-lint v2, the version pinned in .ci/tools/go.mod. Run it as
#   GOWORK=off go tool -modfile=.ci/tools/go.mod golangci-lint run
# Nothing is on by default, so a new linter comes in by a decision and not by an upgrade.
version: "2"

run:
  timeout: 60m # the gate lints with the lowest priority, beside its tests
  allow-parallel-runners: true # several clones may be checked on one machine

linters:
  default: none
  enable:
    - asasalint
    - asciicheck
    - bidichk
    - copyloopvar
    - cyclop
    - depguard
    - dupword
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - exhaustive
    - exptostd
    - forbidigo
    - funlen
    - gochecknoglobals
    - gochecknoinits
    - gocritic
    - godoclint
    - govet
    - importas
    - ineffassign
    - interfacebloat
    - intrange
    - misspell
    - modernize
    - nakedret
    - nilerr
    - nilnesserr
    - nolintlint
    - predeclared
    - reassign
    - revive
    - sloglint
    - staticcheck
    - testableexamples
    - testpackage
    - thelper
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - usetesting
    - wastedassign

  settings:
    cyclop:
      max-complexity: 12
    funlen:
      lines: 60
      statements: 40
      ignore-comments: true
    interfacebloat:
      max: 10
    errcheck:
      exclude-functions:
        # To a hash or a builder they cannot fail, and to a terminal nothing can be done about it.
        # A failed write of output is seen where the output is flushed or encoded.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*os.File).Close # files are only read
    exhaustive:
      # A default clause does not excuse a missing value: a new one must be looked at everywhere.
      default-signifies-exhaustive: false
      # The first two have dozens of values, of which a switch wants a few. A vocabulary of ours
      # grows with every release, so whoever switches over it needs a default.
      ignore-types: '^(reflect\.Kind|go/token\.Token|github\.com/daemonplan/daemonplan/.*\.(Code|Reason))$'
    nolintlint:
      require-explanation: true
      require-specific: true

    depguard:
      rules:
        planning:
          files:
            - "**/placement/**/*.go"
            - "**/rollout/**/*.go"
            - "**/daemonset/**/*.go"
            - "**/clusterapi/trim/*.go"
            - "!**/plantest/*.go" # serves users' tests
            - "!**/dump/*.go" # reads files
            - "!$test"
          deny:
            - {pkg: context, desc: planning does no I/O}
            - {pkg: os, desc: planning does no I/O}
            - {pkg: net, desc: planning does no I/O}
            - {pkg: sync, desc: planning holds no shared state}
            - {pkg: log, desc: planning returns reasons} # log/slog too
            - {pkg: math/rand, desc: plans are deterministic} # v2 too
            # k8s.io/apimachinery/pkg/util/rand stays allowed for SafeEncodeString, the
            # alphabet of revision hashes; forbidigo takes care of the rest of it.
            - {pkg: crypto/rand, desc: plans are deterministic}
        memory:
          # These packages keep state between syncs, so they may use sync.
          files:
            - "**/backoff/*.go"
            - "**/expectations/*.go"
            - "!$test"
          deny:
            - {pkg: context, desc: this package does no I/O}
            - {pkg: os, desc: this package does no I/O}
            - {pkg: net, desc: this package does no I/O}
            - {pkg: log, desc: this package returns values}
            - {pkg: math/rand, desc: plans are deterministic}
            - {pkg: crypto/rand, desc: plans are deterministic}
        driver:
          files:
            - "**/clusterapi/*.go"
            - "!$test"
          deny:
            - {pkg: math/rand, desc: a sync can be repeated}
            - {pkg: k8s.io/client-go, desc: adapters are modules of their own}
        production:
          files:
            - "$all"
            - "!$test"
            - "!${config-path}/internal/testing/**"
            - "!**/contract/*.go" # tests adapters
            - "!**/plantest/*.go" # serves users' tests
          deny:
            - {pkg: testing, desc: test only}
            - {pkg: github.com/google/go-cmp, desc: test only}
            - {pkg: github.com/stretchr/testify, desc: test only}
        module:
          files: # of the root module; others may require more
            - "$all"
            - "!**/clusterapi/clientgo/**"
            - "!**/clusterapi/controllerruntime/**"
            - "!**/examples/controller/**"
            - "!**/examples/e2e/**"
            - "!**/examples/drain/**"
            - "!**/examples/operator/**"
            - "!**/examples/upstream/**"
          deny:
            - {pkg: k8s.io/utils, desc: would be a sixth direct dependency}
            - {pkg: k8s.io/klog, desc: would be a sixth direct dependency}
            - {pkg: sigs.k8s.io, desc: would be a sixth direct dependency}
            - {pkg: sort, desc: use slices}

    forbidigo:
      analyze-types: true
      forbid:
        - pattern: '^time\.(Now|Since|Until|After|AfterFunc|Tick|Sleep|NewTimer|NewTicker)$'
          pkg: '^time$'
          msg: take now as a value
        - pattern: '^(fmt\.Print(|f|ln)|print|println)$'
          msg: no printing from a library
        - pattern: '^context\.(Background|TODO)$'
          msg: use the caller's context or t.Context
        - pattern: '^rand\.(Int|Intn|IntnRange|Int63nRange|Perm|Seed|String)$'
          pkg: '^k8s\.io/apimachinery/pkg/util/rand$'
          msg: plans are deterministic; only SafeEncodeString is wanted
        - pattern: '^schema\.GroupVersionKind\.Empty$'
          msg: an owner can also name apps/v1 DaemonSet; ask kube.IsCustomOwner

    govet:
      enable-all: true
      disable:
        - fieldalignment # fields are in the order in which they read best
        - shadow # err in an inner scope is idiomatic
        - inline # a dependency's wish to be called otherwise, which may bring a new import

    importas:
      no-unaliased: true
      alias:
        - {pkg: k8s.io/api/core/v1, alias: corev1}
        - {pkg: k8s.io/api/apps/v1, alias: appsv1}
        - {pkg: k8s.io/apimachinery/pkg/apis/meta/v1, alias: metav1}
        - {pkg: k8s.io/apimachinery/pkg/api/errors, alias: apierrors}

    revive:
      # Without modifies-parameter: it reports new values for a parameter's variable, which
      # change no input, and passes over writes through it. Tests compare the inputs.
      rules:
        - {name: exported}
        - {name: flag-parameter}
        - {name: function-result-limit, arguments: [2]}
        - {name: argument-limit, arguments: [4]}
        - {name: unconditional-recursion}
        - {name: context-as-argument}
        - {name: error-naming}
        - {name: error-strings}
        - {name: receiver-naming}
        - {name: unexported-return}

  exclusions:
    generated: strict
    warn-unused: true
    rules:
      # A table of cases is as long as its cases, and may live at package level. A reference
      # implementation has the same branches as the text of the rules.
      - path: _test\.go$
        linters: [funlen, gochecknoglobals, cyclop, dupword]
      # An assertion takes the condition that it asserts.
      - path: _test\.go$
        linters: [revive]
        text: ^flag-parameter
      # Users should not call these methods of package rollout, but they exist for package daemonset.
      - path: ^(daemonset/policy_(next|method|account)|rollout/(record|released)_test)\.go$
        linters: [staticcheck]
        text: Only package daemonset needs it
      # dump.ForHash is deprecated in v0.37. The libraries also support v0.35, which has no replacement for it.
      - path-except: ^examples/
        linters: [staticcheck]
        text: '^SA1019: .*/util/dump\.ForHash is deprecated'
      # Test helpers must not share this decision with the code that they check.
      - path: ^internal/testing/
        linters: [forbidigo]
        text: IsCustomOwner
      # A command has a clock, a context and an output of its own.
      - path: ^examples/
        linters: [forbidigo]
        text: take now as a value|no printing from a library|use the caller's context

formatters:
  enable:
    - gci
    - gofumpt
  settings:
    gci:
      sections: [standard, default, localmodule]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
