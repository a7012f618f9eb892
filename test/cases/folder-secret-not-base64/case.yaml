refused: [missing-secret-key, missing-secret-key]
