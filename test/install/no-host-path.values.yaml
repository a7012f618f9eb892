speaker:
  stateVolume: emptyDir
