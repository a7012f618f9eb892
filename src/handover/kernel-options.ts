// Names the options of the kernel that the rules need and miss. About a whole ruleset, nft says only "No such file or directory".
import type { Family } from '../net/address.ts'
import { runProgram } from './programs.ts'
import { WORDS } from './rules/words.ts'

/** A rule that needs the option. */
const trialsOf = (family: Family): Record<string, string> => ({
  [`CONFIG_NFT_DUP_IPV${family}`]: `dup to ${WORDS[family].loopback}`,
  CONFIG_NFT_CT: 'ct state new',
  CONFIG_NFT_HASH: 'meta mark set jhash meta mark mod 2',
  CONFIG_NFT_LIMIT: 'limit rate 1/second',
})

/** Throws if one is missing. Changes no rule, but makes the kernel load its modules. */
export async function checkKernelOptions(families: readonly Family[]): Promise<void> {
  const missing = new Set<string>()
  for (const family of families) {
    const trials = trialsOf(family)
    if (await isSupported(family, Object.values(trials).join(' '))) continue
    if (!(await isSupported(family, 'accept'))) {
      missing.add(`CONFIG_NF_TABLES_IPV${family}`)
      continue
    }
    for (const [option, rule] of Object.entries(trials)) {
      if (!(await isSupported(family, rule))) missing.add(option)
    }
  }
  if (missing.size > 0) throw new Error(`the kernel lacks ${[...missing].join(' and ')}`)
}

async function isSupported(family: Family, rule: string): Promise<boolean> {
  const table = `table ${WORDS[family].ip} ferrule_trial { chain trial { ${rule}; }; }`
  try {
    await runProgram('nft', ['--check', table])
    return true
  } catch (error) {
    if (/No such file or directory|not supported|Invalid argument/.test(String(error))) return false
    throw error
  }
}
