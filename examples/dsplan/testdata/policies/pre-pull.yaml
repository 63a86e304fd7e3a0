prePull: true
