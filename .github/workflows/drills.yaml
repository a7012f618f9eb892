# Runs `make test` and every part of `make drills`, each on a machine of its own. release.yaml calls it for the
# commit of a tag.
name: drills

on:
  schedule:
    - cron: "17 2 * * 1,4"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - id: list
        run: |
          node --input-type=module >> "$GITHUB_OUTPUT" <<'END'
          import { DRILLS } from './test/runner/drills.ts'
          const parts = [...DRILLS.keys()].map((part) => `drills PART=${part}`)
          console.log(`targets=${JSON.stringify(['test', ...parts])}`)
          END

  make:
    name: make ${{ matrix.target }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.list.outputs.targets) }}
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
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
      # With CI=true, a test that lacks a program or Docker fails instead of being skipped.
      # A release has the fixed seed. The schedule draws other cases in each run, and SEED=… repeats them.
      - run: sudo env CI=true SEED="$SEED" PATH="$RUNNER_TEMP/bin:$PATH" make ${{ matrix.target }}
        env:
          SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}
