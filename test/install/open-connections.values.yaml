speaker:
  drainOn: cordon,lifecycle
  handover: 10m
  healthGate: true
