// `npm run build`: writes the bundle that ships to dist/, which needs no node_modules. It has main.js, chunks that
// load only when they are needed (such as the library for kubeconfigs), the thread of layer 2, and the package
// koffi, because machine code cannot be bundled. The bundle starts in a third of the processor time of the sources
// and with 40 MB less memory. Templates stay files beside it.
import { cp, readdir, rm, writeFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import type { BuildOptions, Plugin } from 'esbuild'
import { COMMIT_FILE, commit } from '../../src/program/commit.ts'
import { bundledFolders, describePackages } from './bundled-packages.ts'
import { collectLicenses, LICENSES_FILE } from './licenses.ts'

/**
 * An `import` of one of Node's modules evaluates all of its exports, also those that Node loads only on demand. For `node:http`
 * that is a whole WebSocket client, which takes 10 MB of memory; the others take 1 MB together. This plugin hands out the
 * module's object instead.
 */
const LAZY_BUILTINS: Plugin = {
  name: 'lazy-builtins',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin', sideEffects: false } : undefined,
    )
    build.onLoad({ filter: /^node:/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}')`,
    }))
  },
}

/** The index of prom-client also loads its default metrics, its push gateway and `node:cluster`. Ferrule uses three classes. */
const SLIM_PROM_CLIENT: Plugin = {
  name: 'slim-prom-client',
  setup(build) {
    build.onLoad({ filter: /node_modules\/prom-client\/index\.js$/ }, () => ({
      contents: ['Registry', 'Counter', 'Histogram']
        .map((name) => `export { default as ${name} } from './lib/${name.toLowerCase()}.js'`)
        .join('\n'),
    }))
  },
}

const ROOT = join(import.meta.dirname, '../..')

/** esbuild drops the unused parts of zod only if the sources import it as a namespace, not as `{ z }`. */
export const BUNDLE_OPTIONS: BuildOptions = {
  absWorkingDir: ROOT,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  minifySyntax: true,
  // Node keeps the source text in memory. Names stay readable, because stack traces contain them.
  minifyWhitespace: true,
  plugins: [LAZY_BUILTINS, SLIM_PROM_CLIENT],
  // Packages written for CommonJS load Node's modules by `require`.
  banner: {
    js: "import { createRequire } from 'node:module';const require = createRequire(import.meta.url);",
  },
  logLevel: 'warning',
}

/** `koffi` has the machine code of koffi, by default that of this machine. */
export async function buildBundle(
  outdir = join(ROOT, 'dist'),
  koffi = join(ROOT, 'node_modules/@koromix'),
): Promise<void> {
  // A development dependency. An installed package lacks it, and cannot build.
  const { build } = await import('esbuild')
  await rm(outdir, { recursive: true, force: true })
  const [program, tools] = await Promise.all([
    build({
      ...BUNDLE_OPTIONS,
      entryPoints: {
        main: join(ROOT, 'src/main.ts'),
        // src/l2/thread.ts expects this name.
        'layer2-worker': join(ROOT, 'src/l2/worker-entry.ts'),
      },
      outdir,
      splitting: true,
      sourcemap: true,
      metafile: true,
      external: ['koffi'],
    }),
    // Shares no chunk with the program, so that program.ts can leave it out of the image.
    build({
      ...BUNDLE_OPTIONS,
      entryPoints: { tools: join(ROOT, 'tools/commands.ts') },
      outdir,
      // A single file would load koffi for every tool, also on a machine for which the package has none.
      splitting: true,
      chunkNames: 'tools-[hash]',
      sourcemap: true,
      metafile: true,
      // No tool reads a kubeconfig.
      external: ['koffi', '@kubernetes/client-node'],
    }),
  ])
  // src/status/page-files.ts expects the page here.
  await cp(join(ROOT, 'src/status/page'), join(outdir, 'page'), {
    recursive: true,
    filter: (path) => !path.endsWith('tsconfig.json'),
  })
  await shipKoffi(join(outdir, 'node_modules'), koffi)
  const folders = [...bundledFolders(program.metafile), ...(await koffiFolders(koffi))]
  const packages = await describePackages(ROOT, folders)
  await writeFile(join(outdir, 'packages.json'), `${JSON.stringify(packages, null, 2)}\n`)
  const licenses = await collectLicenses(ROOT, [...folders, ...bundledFolders(tools.metafile)])
  await writeFile(join(outdir, LICENSES_FILE), licenses)
  const id = commit()
  if (id !== undefined) await writeFile(join(outdir, COMMIT_FILE), id)
}

/** Copies the files of koffi that run, and its machine code. */
async function shipKoffi(outdir: string, machineCode: string): Promise<void> {
  const parts = [
    'package.json',
    'LICENSE.txt',
    'index.js',
    'src/koffi/index.js',
    'src/koffi/src/static.js',
  ]
  for (const part of parts) {
    await cp(join(ROOT, 'node_modules/koffi', part), join(outdir, 'koffi', part))
  }
  await cp(machineCode, join(outdir, '@koromix'), { recursive: true })
}

async function koffiFolders(machineCode: string): Promise<string[]> {
  const names = await readdir(machineCode)
  return ['node_modules/koffi', ...names.map((name) => relative(ROOT, join(machineCode, name)))]
}

if (import.meta.main) await buildBundle(process.argv[2])
