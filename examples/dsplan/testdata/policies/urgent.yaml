maxFailed: {pods: 1, deadline: 5m, rollback: true}
skipDownNodes: true
tolerateFailed: 2%
keepSpec: true
