drainOn: cordon,lifecycle,taint:example.com/going
