gracePeriodMs: 0
ignoreFRRConfigurations: true
speaker:
  gratuitousARPInterval: 1000000
