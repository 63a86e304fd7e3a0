name: Report a problem
description: A wrong plan, a rollout that does not go on, a crash, or a mistake in the manual
body:
  - type: markdown
    attributes:
      value: |
        **Dumps, pod templates and plans can contain secrets, and everybody can read an issue.**
        Look for passwords and tokens in environment variables, arguments and annotations. Pods, ControllerRevisions and the
        annotation `kubectl.kubernetes.io/last-applied-configuration` repeat them, also from earlier templates.
        Events, logs and the output of dsplan can quote them, and name your nodes and images. Never attach a kubeconfig.

        For a vulnerability, read `SECURITY.md` in this repository first.
  - type: input
    id: version
    attributes:
      label: Version
      description: >-
        The output of `dsplan version` or `kubectl dsplan version`, or of the controller or steer with `-version`.
        For the library, that of `go list -m github.com/daemonplan/daemonplan`. If it says "unknown" or "(devel)", name the commit.
    validations:
      required: true
  - type: input
    id: kubernetes
    attributes:
      label: Version of Kubernetes
      description: The server version from `kubectl version`, and the provider, if the problem involves a cluster.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the command or the Go code, and the rollout policy if there is one.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Output, or a small dump that shows the problem
      description: Replace each secret with the same placeholder in all places.
      render: text
  - type: checkboxes
    id: secrets
    attributes:
      label: Secrets
      options:
        - label: I have removed all secrets from what I paste or attach.
          required: true
