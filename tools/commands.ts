// The commands for people who build, try and test Ferrule. src/cmd/commands.ts loads this file on demand, so nothing in
// `tools/` is part of the container image.
import type { Command } from '../src/cmd/commands.ts'

export const TOOLS: Readonly<Record<string, () => Promise<Command>>> = {
  lab: () => import('./lab/command.ts'),
  images: () => import('./images/command.ts'),
  release: () => import('./release/command.ts'),
  setup: () => import('./setup/command.ts'),
  generate: () => import('./generate/command.ts'),
}
