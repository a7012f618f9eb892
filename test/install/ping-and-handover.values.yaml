speaker:
  answerPing: true
  handover: 10m
