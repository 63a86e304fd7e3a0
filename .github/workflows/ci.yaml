# Runs the first tier of the gate for each change. Runs both tiers each night, for a release tag, and if it is started by hand.
name: ci

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      TIERS: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag') && 'all' || '' }}
    # As root on Debian, the gate installs its browser and promtool, and runs the images in a chroot.
    container:
      image: golang:1.26-bookworm
      # The second tier needs the capabilities to make a network namespace for Argo CD.
      options: --init --shm-size=1g ${{ github.event_name != 'pull_request' && '--cap-add=SYS_ADMIN --cap-add=NET_ADMIN' || '' }}
      volumes:
        - /usr/local/lib/android:/unused/android
        - /usr/share/dotnet:/unused/dotnet
    steps:
      # The gate compiles Kubernetes several times, and a runner promises only 14 GB.
      - name: Free disk space
        run: |
          find /unused/android /unused/dotnet -mindepth 1 -delete
          df -h .
      # The gate needs the commits of the pin and of earlier releases. It needs no branch, because .ci/install makes its own.
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      # The checkout belongs to the user of the runner. The second entry is for the fetch of .ci/install.
      - name: Let git read the checkout
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git config --global --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          micromamba-version: 2.8.1-0
          init-shell: none
          generate-run-shell: false
      # Without micromamba, the gate would skip tests and still pass.
      - run: micromamba --version
      # The same holds for the namespace.
      - if: env.TIERS == 'all'
        run: unshare --net true
      - id: go
        run: printf 'version=%s\nday=%s\n' "$(go env GOVERSION)" "$(date +%F)" >>"$GITHUB_OUTPUT"
      # The cache has modules, compiled packages, tools and released programs, but no results of tests.
      # Its key has the day, because Go drops the packages whose files are older than five days.
      - id: cache
        uses: actions/cache/restore@8b402f58fbc84540c8b491a91e594a4576fec3d7 # v5.0.2
        with:
          key: gate-${{ steps.go.outputs.version }}-${{ hashFiles('**/go.sum') }}-${{ steps.go.outputs.day }}
          restore-keys: gate-${{ steps.go.outputs.version }}-
          path: |
            /go/pkg/mod
            ~/.cache
      - run: .ci/run ${TIERS:+"$TIERS"}
      # The caches of a repository share a size limit. So only the first tier on main writes one, which all other runs can read.
      - if: github.event_name == 'push' && github.ref == 'refs/heads/main' && steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@8b402f58fbc84540c8b491a91e594a4576fec3d7 # v5.0.2
        with:
          key: ${{ steps.cache.outputs.cache-primary-key }}
          path: |
            /go/pkg/mod
            ~/.cache
