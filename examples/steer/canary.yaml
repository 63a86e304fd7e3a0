canary: {nodes: 1}
approval: manual
maxFailed: {pods: 1, deadline: 5m}
