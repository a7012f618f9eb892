# Checks a pull request in the three ways that CONTRIBUTING.md promises: on Ubuntu, with Docker alone, and on macOS.
name: pull request

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests take earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
      # sudo drops the variable CI, so the last lines name the tests that this machine cannot run.
      - run: sudo env PATH="$RUNNER_TEMP/bin:$PATH" make demo test

  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      matrix:
        image: [ferrule, frr]
        platform: [linux/amd64, linux/arm64]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker build --platform ${{ matrix.platform }} --build-arg FRR_REQUIRED=yes --file images/${{ matrix.image }}/Dockerfile .

  macos:
    runs-on: macos-15
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # An older Node.js starts the version 26 that the package brings.
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          package-manager-cache: false
      - run: npm ci && npm pack && npm install --global ./ferrule-*.tgz
      - run: ferrule check --objects manifests/samples/demo
      - run: ferrule explain --objects manifests/samples/demo default/web
