// Raw text has the effect that FRR gives it in a file, or the speaker rejects it and nothing changes. These are the most
// telling texts; raw-texts-all.test.ts has all of them.
import { imageFrr } from './support/frr-versions.ts'
import { addEditRemove, RAW_TEXTS, testsOnOneNode } from './support/raw-texts.ts'

const onNode = testsOnOneNode(await imageFrr())
for (const raw of RAW_TEXTS.filter(({ quick }) => quick)) onNode(raw.name, addEditRemove(raw))
