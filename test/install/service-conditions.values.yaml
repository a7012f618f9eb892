controller:
  serviceConditions: true
