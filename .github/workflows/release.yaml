# Builds the archives with .ci/release, and keeps them as an artifact of the run. It publishes nothing.
name: release

# GitHub starts no workflow for a push of more than three tags. After such a push, start this one by hand, and choose the tag.
on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  archives:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@4dc6199c7b1a012772edbd06daecab0f50c9053c # v6.1.0
        with:
          go-version: "1.26"
          check-latest: true
          cache: false # a release must not contain what another run has compiled
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          micromamba-version: 2.8.1-0
          init-shell: none
          generate-run-shell: false
      - run: .ci/release
      - name: Check that the archives have the version of the tag
        if: github.ref_type == 'tag'
        run: test -f "dist/dsplan_${GITHUB_REF_NAME#v}_linux_amd64.tar.gz"
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release
          path: |
            dist/*.tar.gz
            dist/*.zip
            dist/checksums.txt
            dist/krew/dsplan.yaml
          if-no-files-found: error
