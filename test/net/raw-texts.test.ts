// Raw text has the effect that FRR gives it in a file, or the speaker rejects it and nothing changes. These are the most
// telling texts; raw-texts-all.test.ts has all of them.
import { suite, test } from 'node:test'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { addEditRemove, RAW_TEXTS, sharedNode } from './support/raw-texts.ts'

const version = await imageFrr()

suite(`raw text with ${version.name}`, { skip: skipOf(version) }, () => {
  const onNode = sharedNode(version)
  for (const raw of RAW_TEXTS.filter(({ quick }) => quick)) {
    test(raw.name, () => onNode(addEditRemove(raw)))
  }
})
