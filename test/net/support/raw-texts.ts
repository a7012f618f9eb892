// Reads the table of raw texts, and takes a node through each of them: add, edit, remove.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after } from 'node:test'
import { parse } from 'yaml'
import * as z from 'zod'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { assertSameState, type NodeState, TextNode } from './text-node.ts'

/** The top of the file explains the fields. */
const rawText = z.strictObject({
  name: z.string(),
  in: z.enum(['bgpextras', 'rawConfig']).default('bgpextras'),
  text: z.string(),
  edited: z.string(),
  rejected: z.strictObject({ text: z.string(), edited: z.string() }).partial().default({}),
  resets: z.boolean().default(false),
  quick: z.boolean().default(false),
})
type RawText = z.infer<typeof rawText>

export const RAW_TEXTS: readonly RawText[] = z
  .array(rawText)
  .parse(parse(readFileSync(join(import.meta.dirname, '../fixtures/raw-texts.yaml'), 'utf8')))

/** Gets a node without raw text, and must leave it so. */
type Scene = (node: TextNode, plain: NodeState) => Promise<void>

/** Returns a function that runs scenes on one node. After a failure the next scene gets a new node. */
export function sharedNode(version: FrrVersion): (scene: Scene) => Promise<void> {
  let node: TextNode | undefined
  let plain: NodeState | undefined
  const close = async () => {
    await node?.[Symbol.asyncDispose]()
    node = plain = undefined
  }
  after(close)
  return async (scene) => {
    try {
      node ??= await TextNode.open(version)
      plain ??= await node.settles({})
      await scene(node, plain)
    } catch (error) {
      await close()
      throw error
    }
  }
}

/** For a scene that needs a new FRR, or leaves traces in it. */
export async function onOwnNode(version: FrrVersion, scene: Scene): Promise<void> {
  await using node = await TextNode.open(version)
  await scene(node, await node.settles({}))
}

export const addEditRemove =
  (raw: RawText): Scene =>
  async (node, plain) => {
    const sessions = await node.sessions()
    let before = plain
    for (const [step, text, line] of [
      ['adding', raw.text, raw.rejected.text],
      ['editing', raw.edited, raw.rejected.edited],
      ['removing', undefined, undefined],
    ]) {
      try {
        await node.setText(raw.in, text)
        const outcome = line ? { rejected: { [raw.in]: line } } : { inForce: text ? [text] : [] }
        const state = await node.settles(outcome)
        if (line) assertSameState(state, before)
        if (!text) assertSameState(state, plain)
        if (!raw.resets) assert.equal(await node.sessions(), sessions, 'the session was reset')
        before = state
      } catch (cause) {
        assert.fail(`after ${step} the text: ${(cause as Error).message}`)
      }
    }
  }
