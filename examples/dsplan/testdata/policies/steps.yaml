steps: [1, 10%, 50%]
analysis: external
