# A node of a cloud provider. The test adds its images, and kwok its conditions.
metadata:
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/instance-type: general-32
    beta.kubernetes.io/os: linux
    cloud.example/capacity-type: on-demand
    cloud.example/image: linux-2026-11-04
    cloud.example/node-group: general-purpose
    failure-domain.beta.kubernetes.io/region: europe-west
    failure-domain.beta.kubernetes.io/zone: europe-west-a
    kubernetes.io/arch: amd64
    kubernetes.io/os: linux
    node.kubernetes.io/instance-type: general-32
    topology.kubernetes.io/region: europe-west
    topology.kubernetes.io/zone: europe-west-a
  annotations:
    csi.volume.kubernetes.io/nodeid: '{"disk.csi.cloud.example":"i-0f3a9c27d41b8e650"}'
    node.alpha.kubernetes.io/ttl: "30"
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
spec:
  providerID: cloud://europe-west-a/i-0f3a9c27d41b8e650
status:
  capacity: {cpu: "32", memory: 128Gi, ephemeral-storage: 200Gi, hugepages-1Gi: "0", hugepages-2Mi: "0", pods: "110"}
  allocatable: {cpu: 31850m, memory: 120Gi, ephemeral-storage: 180Gi, hugepages-1Gi: "0", hugepages-2Mi: "0", pods: "110"}
  nodeInfo:
    bootID: 3c1f7a52-9d04-4be8-a6f1-52e0c7d9b813
    containerRuntimeVersion: containerd://2.1.4
    kernelVersion: 6.12.40-cloud-amd64
    kubeletVersion: v1.37.2
    machineID: ec2b7d41f09a4c6385d1e7b20a9f3c54
    osImage: Debian GNU/Linux 13 (trixie)
    systemUUID: ec2b7d41-f09a-4c63-85d1-e7b20a9f3c54
