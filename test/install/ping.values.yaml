speaker:
  answerPing: true
