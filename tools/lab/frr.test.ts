import assert from 'node:assert/strict'
import { test } from 'node:test'
import { read } from '../../test/support/repository/source.ts'
import { ZEBRA_ARGS } from './frr.ts'

for (const path of ['images/frr/daemons', 'manifests/speaker/frr-startup.yaml']) {
  test(`${path} gives zebra the options with which learned routes are tested`, () => {
    assert.match(read(path), new RegExp(`zebra_options=".* ${ZEBRA_ARGS.join(' ')} `))
  })
}
