import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type CheckoutFacts, whyNoRelease } from './readiness.ts'

const READY: CheckoutFacts = {
  version: '1.2.0',
  tags: ['other', 'v1.2.0'],
  changes: '',
  changelog: '# Changelog\n\n## 1.2.0 (2030-01-31)\n\n## 1.1.0\n',
}

for (const [what, facts, expected] of [
  ['a tagged commit is a release', {}, /^$/],
  ['the tag of another version', { tags: ['v1.2.1'] }, /^the commit lacks the tag v1\.2\.0$/],
  ['a new file', { changes: '?? src/a.ts' }, /^the checkout has changes/],
  ['a section without a date', { changelog: '## 1.2.0 (unreleased)' }, /^the first section/],
  ['a section of another version', { changelog: '## 1.1.0 (2030-01-31)' }, /^the first section/],
  [
    'all reasons at once',
    { tags: [], changes: ' M a', changelog: '' },
    /tag.*\n.*changes.*\n.*CHA/,
  ],
] as const) {
  test(what, () => assert.match(whyNoRelease({ ...READY, ...facts }).join('\n'), expected))
}
