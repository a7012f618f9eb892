// The directory for programs that are unpacked or built once. All checkouts of a user share it.
import { join } from 'node:path'

export const cacheDir = (env: Readonly<Record<string, string | undefined>>): string =>
  join(env.XDG_CACHE_HOME || join(env.HOME || '/root', '.cache'), 'ferrule')
