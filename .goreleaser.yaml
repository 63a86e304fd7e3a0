# The archives of dsplan and the kubectl plugin. Run .ci/release, which pins goreleaser, chooses the version and collects the licenses.
version: 2
project_name: daemonplan
dist: dist

# The modules share one commit with seven tags, so goreleaser cannot tell the version. A snapshot also never publishes.
snapshot:
  version_template: "{{ .Env.DAEMONPLAN_VERSION }}"
release:
  disable: true
changelog:
  disable: true

builds:
  - &build
    id: dsplan
    binary: dsplan
    dir: . # .ci/release replaces this and dist with absolute paths
    main: ./examples/dsplan
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64, windows_arm64]
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    ldflags: ["-s -w -X github.com/daemonplan/daemonplan/examples/dsplan/internal/command.release=v{{ .Version }}"]
    mod_timestamp: "{{ .Env.SOURCE_DATE_EPOCH }}"
  - <<: *build
    id: kubectl-dsplan
    binary: kubectl-dsplan
    main: ./examples/kubectl-dsplan

# Each tool has its own archive, because krew installs one program.
archives:
  - &archive
    id: dsplan
    ids: [dsplan]
    name_template: "{{ .Binary }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - {goos: windows, formats: [zip]}
    # With a fixed owner, mode and time, the same commit and the same Go give the same checksums.
    builds_info: {owner: root, group: root, mode: 0o755, mtime: "{{ .Env.DAEMONPLAN_DATE }}"}
    files:
      - src: LICENSE
        info: &text {owner: root, group: root, mode: 0o644, mtime: "{{ .Env.DAEMONPLAN_DATE }}"}
      # .ci/release fills one folder for each program and platform, because they link different modules.
      - src: "licenses/{{ .Binary }}_{{ .Os }}_{{ .Arch }}"
        dst: licenses
        info: *text
  - <<: *archive
    id: kubectl-dsplan
    ids: [kubectl-dsplan]

checksum:
  name_template: checksums.txt
  algorithm: sha256

krews:
  - name: dsplan
    ids: [kubectl-dsplan]
    skip_upload: true
    # goreleaser writes the manifest only if it has a repository for it.
    repository: {owner: daemonplan, name: daemonplan}
    # These addresses work once the archives are attached to the release of the tag.
    url_template: "https://github.com/daemonplan/daemonplan/releases/download/v{{ .Version }}/{{ .ArtifactName }}"
    homepage: https://github.com/daemonplan/daemonplan
    short_description: Explain and control the rollouts of DaemonSets
    description: |
      Shows what the rollout of a DaemonSet waits for, explains why a node has
      a pod or none, and predicts what a changed manifest would do. This needs
      nothing in the cluster. With the program steer of daemonplan, it also
      approves, pauses and aborts canaries.
