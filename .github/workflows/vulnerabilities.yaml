# Fails when a part that Ferrule ships has a known vulnerability: an npm package, Node.js, or a Debian package of an
# image. docs/security.md says what to do then.
name: vulnerabilities

on:
  schedule:
    - cron: "43 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  npm:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: npm audit --omit=dev

  # npm's advisories do not cover the Node.js inside a package.
  node:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts && npm run verify-node

  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        image: [ferrule, frr]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker build --tag scanned:latest --file images/${{ matrix.image }}/Dockerfile .
      - uses: anchore/scan-action@v7
        with:
          image: scanned:latest
          only-fixed: true
          severity-cutoff: high
          output-format: table
