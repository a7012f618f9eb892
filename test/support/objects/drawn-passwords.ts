// Draws passwords, and writes each into a wrong place: of a line of FRR, of a YAML file, or of an object. The judge knows
// nothing of Ferrule's masks: it searches the outputs for pieces of the passwords.
import * as fc from 'fast-check'

export interface PlantedPassword {
  readonly place: string
  readonly password: string
  /** Lines of FRR's configuration. Absent: the password is in `yaml`. */
  readonly lines?: string
  /** One object, in a text that may be no YAML. */
  readonly yaml: string
}

/** Every node of these tests has this session. */
const ROUTER = 'router bgp 64513'
const PEER = '192.0.2.1'

interface Draw {
  readonly password: string
  /** The word `password`, with a typing error. */
  readonly typo: string
  /** Its first letters. */
  readonly short: string
  /** Both are different for each password. */
  readonly name: string
  readonly address: string
}

type Places = Readonly<Record<string, (draw: Draw) => string>>

const inRouter = (line: string): string => `${ROUTER}\n ${line}\nexit`
const ofNewNeighbor = (address: string, setting: string): string =>
  inRouter(`neighbor ${address} remote-as 64999\n neighbor ${address} ${setting}`)

const IN_LINES: Places = {
  'a valid line': ({ address, password }) => ofNewNeighbor(address, `password ${password}`),
  'a misspelt keyword': ({ typo, password }) => inRouter(`neighbor ${PEER} ${typo} ${password}`),
  'an abbreviated keyword': ({ address, short, password }) =>
    ofNewNeighbor(address, `${short} ${password}`),
  'a missing keyword': ({ password }) => inRouter(`neighbor ${PEER} ${password}`),
  'the end of another setting': ({ address, password }) =>
    inRouter(`neighbor ${address} remote-as 64999 ${password}`),
  'before its keyword': ({ password }) => inRouter(`neighbor ${PEER} ${password} password`),
  'before its neighbor': ({ password }) => inRouter(`neighbor ${password} password ${PEER}`),
  'a missing neighbor': ({ typo, password }) => inRouter(`neighbor ${typo} ${password}`),
  'an undeclared neighbor': ({ address, short, password }) =>
    inRouter(`neighbor ${address} ${short} ${password}`),
  'a line of its own': ({ password }) => inRouter(`neighbor ${PEER} password\n ${password}`),
  'a line without its router': ({ short, password }) => `neighbor ${PEER} ${short} ${password}`,
  'a keyword without its blank': ({ password }) =>
    inRouter(`neighbor ${PEER} password=${password}`),
  'a removal': ({ typo, password }) => inRouter(`no neighbor ${PEER} ${typo} ${password}`),
  'a comment': ({ password }) => `! ${password}\n${inRouter(`# was ${password}`)}`,
  'a description': ({ address, password }) =>
    ofNewNeighbor(address, `description ${password}\n neighbor ${address} activate`),
  'a key chain': ({ name, password }) => `key chain ${name}\n key 1\n  key-s ${password}`,
  'a key of OSPF': ({ password }) => `interface lo\n ip ospf message-dig 1 md ${password}`,
  'a key of RIP': ({ password }) => `interface lo\n ip rip authentication string ${password}`,
  'the terminal': ({ short, password }) => `enable ${short} ${password}`,
}

const head = (apiVersion: string, kind: string, name: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  namespace: metallb-system\n  name: ${name}\n`
const peer = ({ name, address }: Draw, more: string): string =>
  `${head('metallb.io/v1beta2', 'BGPPeer', name)}spec:\n  myASN: 64513\n  peerASN: 64999\n  peerAddress: ${address}\n${more}\n`
const part = (name: string, spec: string): string =>
  `${head('frrk8s.metallb.io/v1beta1', 'FRRConfiguration', name)}spec: ${spec}\n`
const withNeighbor = ({ name }: Draw, neighbor: string): string =>
  part(name, `{bgp: {routers: [{asn: 64513, neighbors: [${neighbor}]}]}}`)
const secret = ({ name }: Draw, body: string): string =>
  `${head('v1', 'Secret', name)}type: kubernetes.io/basic-auth\n${body}\n`
const quoted = (text: string): string => JSON.stringify(text)

/** YAML gives these signs a meaning at the start of a value. */
const AFTER_SIGN = Object.fromEntries(
  ['*', '|', '>', '!', '!a!', '&', '@', '"', '"\\x', '[', '{', ']', '- '].map((sign) => [
    `after ${sign}`,
    (draw: Draw) => peer(draw, `  password: ${sign}${draw.password}`),
  ]),
)

const IN_OBJECTS: Places = {
  ...AFTER_SIGN,
  'its field': (it) => peer(it, `  password: ${quoted(it.password)}`),
  'a field without quotes': (it) => peer(it, `  password: ${it.password}`),
  'a deeper line': (it) => peer(it, `    password: ${it.password}`),
  'a deeper line without a blank': (it) => peer(it, `    password:${it.password}`),
  'a line without a blank': (it) => peer(it, `  password:${it.password}`),
  'a line with a tab': (it) => peer(it, `\tpassword: ${it.password}`),
  'a duplicate key': (it) => peer(it, `  password: a\n  password: ${quoted(it.password)}`),
  'a misspelt field': (it) => peer(it, `  ${it.typo}: ${quoted(it.password)}`),
  'an unknown key': (it) => peer(it, `  ${quoted(`password:${it.password}`)}: true`),
  'a list': (it) => peer(it, `  password: [${quoted(it.password)}]`),
  'a map': (it) => peer(it, `  password: {${quoted(it.password)}: true}`),
  'a list as a key': (it) => peer(it, `  password: {[${quoted(it.password)}]: true}`),
  'the reference to a Secret': (it) => peer(it, `  passwordSecret: ${quoted(it.password)}`),
  'the name of a Secret': (it) =>
    peer(it, `  passwordSecret: {name: ${quoted(`${it.password}!`)}}`),
  'an annotation': (it) =>
    peer(it, '').replace(
      'metadata:',
      () => `metadata:\n  annotations: {note: ${quoted(it.password)}}`,
    ),
  'a field of a neighbor': (it) =>
    withNeighbor(it, `{address: ${it.address}, asn: 64999, ${it.typo}: ${quoted(it.password)}}`),
  'a list of neighbors': (it) => withNeighbor(it, quoted(`password:${it.password}`)),
  'raw without rawConfig': (it) => part(it.name, `{raw: ${quoted(`password ${it.password}`)}}`),
  'a misspelt ConfigMap': (it) =>
    `${head('v1', 'ConfigMap', it.name)}data: {extra: ${quoted(`neighbor ${PEER} ${it.short} ${it.password}`)}}\n`,
  'a Secret without base64': (it) => secret(it, `data: {password: ${quoted(it.password)}}`),
  'a Secret without a key': (it) => secret(it, `stringData: ${quoted(it.password)}`),
  'a misspelt key of a Secret': (it) =>
    secret(it, `stringData: {username: a, ${it.typo}: ${quoted(it.password)}}`),
  'a misspelt field of a Secret': (it) =>
    secret(it, `data: {username: YQ==}\nstringdata: {${it.typo}: ${quoted(it.password)}}`),
}

const LOWER = 'abcdefghijklmnopqrstuvwxyz'
const DIGITS = '0123456789'
const LETTERS = LOWER + LOWER.toUpperCase() + DIGITS

const wordOf = (signs: string) =>
  fc.string({ unit: fc.constantFrom(...signs), minLength: 12, maxLength: 16 })

const PASSWORD = fc.oneof(
  wordOf(LOWER),
  wordOf(LETTERS),
  wordOf(DIGITS.slice(1)),
  fc
    .tuple(
      wordOf(LETTERS),
      fc.constantFrom(...'!#$%&*+,-./:;=?@^_|~ ', '  ', ' | '),
      wordOf(LETTERS),
    )
    .map((parts) => parts.join('')),
)

const TYPO = fc
  .tuple(fc.nat(7), fc.constantFrom('', ...LOWER))
  .map(([at, letter]) => [...'password'].with(at, letter).join(''))
  .filter((word) => word !== 'password')

const DRAW = fc.record({
  password: PASSWORD,
  typo: fc.oneof(TYPO, fc.constantFrom('Password', 'passwd', 'pwd', 'secret', 'md5')),
  short: fc.integer({ min: 1, max: 7 }).map((length) => 'password'.slice(0, length)),
})

/** Every other password is in a line of FRR. Each place gets its turn. `SEED` chooses other passwords. */
export async function plantPasswords(count: number): Promise<PlantedPassword[]> {
  const seed = Number(process.env.SEED ?? 1)
  const draws = await fc.sample(fc.noBias(DRAW), { numRuns: count, seed })
  return draws.map((drawn, at) => {
    const draw = { ...drawn, name: `drawn-${at}`, address: `10.77.${at >> 7}.${(at & 127) + 1}` }
    const places = Object.entries(at % 2 === 0 ? IN_LINES : IN_OBJECTS)
    const [place, write] = places[(at >> 1) % places.length]!
    const { password, name } = draw
    if (at % 2 === 1) return { place, password, yaml: write(draw) }
    const lines = write(draw)
    return { place, password, lines, yaml: part(name, `{raw: {rawConfig: ${quoted(lines)}}}`) }
  })
}

/** One file for each, so that one that is no YAML hides no other. */
export const filesOf = (planted: readonly PlantedPassword[]): Record<string, string> =>
  Object.fromEntries(planted.map(({ yaml }, at) => [`${at}.yaml`, yaml]))

export const extrasText = (lines: string): string =>
  `${head('v1', 'ConfigMap', 'bgpextras')}data: {extras: ${quoted(lines)}}\n`

/** A message may cut a password, or escape its signs. */
const PIECE_LENGTH = 10

/** One line for each password of which an output has a piece, or the base64. */
export function findLeaks(
  planted: readonly PlantedPassword[],
  outputs: Iterable<readonly [where: string, text: string]>,
): string[] {
  const texts = [...outputs]
  return planted.flatMap(({ place, password }) => {
    const words = password.match(/[a-z\d]+/gi)!
    const pieces = words.flatMap((word) => [word.slice(0, PIECE_LENGTH), word.slice(-PIECE_LENGTH)])
    const forms = [...pieces, btoa(password).slice(0, 16)]
    const found = texts.flatMap(([where, text]) => {
      const at = forms.map((form) => text.indexOf(form)).find((index) => index >= 0)
      return at === undefined ? [] : [{ where, around: text.slice(Math.max(0, at - 80), at + 30) }]
    })
    if (found.length === 0) return []
    const where = [...new Set(found.map(({ where }) => where))].join(', ')
    return [`${place}: in ${where}: ${found[0]!.around}`]
  })
}
