gate: example.com/drained
