canary: {nodes: 1}
maxFailed: {pods: 1, deadline: 5m}
keepStable: true
