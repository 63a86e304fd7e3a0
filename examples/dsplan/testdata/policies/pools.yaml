canary: {nodes: 1, perLabel: topology.kubernetes.io/zone}
bakeTime: 10m
