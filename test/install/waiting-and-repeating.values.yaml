gracePeriodMs: 0
ignoreFRRConfigurations: true
speaker:
  gratuitousARPInterval: 1000000
  l2SkipProbe: true
