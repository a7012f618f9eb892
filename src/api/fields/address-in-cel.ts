// Pure. CEL that judges the text of an IP address. Written with regular expressions, because `isIP`, `isCIDR` and `ip`
// need Kubernetes 1.31. The API server estimates the cost of a rule from the length of its expressions, and rejects a
// CRD with an expensive rule. So these are short: they accept every address, and some wrong IPv6 ones, which Ferrule's
// parser then rejects.

/** `\b` requires a dot between two numbers, and forbids one at the end. */
const IPV4 = String.raw`((25[0-5]|(2[0-4]|1\d|[1-9]?)\d)\.?\b){4}`
/**
 * Eight groups, or one `::`. The last two groups may be written as an IPv4 address. Accepts groups of any letters and
 * length.
 */
const IPV6 = String.raw`((\w+:){6,7}[\w.]+|(\w+:?\b)*::(\w+:\b)*[\w.]*)`

const IPV4_LENGTH = String.raw`/0*(3[0-2]|[12]?\d)`
const IPV6_LENGTH = String.raw`/0*(12[0-8]|1[01]\d|\d?\d)`

/** CEL for "the text matches". */
const matches = (cel: string, expression: string): string => `${cel}.matches(r'${expression}')`

/** CEL for "is an IP address". */
export const isAddressInCel = (cel: string): string =>
  `(${matches(cel, `^(${IPV4}|${IPV6})$`)} && !${matches(cel, String.raw`(?i)[g-z_]|\w{5}`)})`

/** CEL for "is an IPv4 address", also one written as IPv6, such as `::ffff:192.0.2.1`. */
export const isIpv4InCel = (cel: string): string => matches(cel, `^${IPV4}$|(?i)^[0:]+ffff:`)

/**
 * CEL for "is an IP address", in two parts, because one rule for both would be too expensive for each entry of a long
 * list. Each part accepts all texts of the other family.
 */
export const addressInCelByFamily = (cel: string): readonly string[] => [
  matches(cel, `:|^${IPV4}$`),
  matches(cel, `^([^:]*|${IPV6})$`),
]

/** The same for "is a prefix" and a text with a slash. Accepts ranges. */
export const prefixInCelByFamily = (cel: string): readonly string[] => [
  matches(cel, `[-:]|^${IPV4}${IPV4_LENGTH}$`),
  matches(cel, `-|^[^:]*$|^${IPV6}/`),
  matches(cel, String.raw`(?i)-|^[^:]*$|^[\da-f:.]+${IPV6_LENGTH}$`),
]

/** CEL for "is a prefix", for a short text. */
export const isPrefixInCel = (cel: string): string =>
  [`^${IPV4}${IPV4_LENGTH}$`, String.raw`(?i)^[\da-f.]*:[\da-f:.]*${IPV6_LENGTH}$`]
    .map((expression) => matches(cel, expression))
    .join(' || ')

/** Finds an IPv4 address beside an IPv6 one, in either order. */
const MIXED = String.raw`^[\d.]+[- ].*:|:.*[- ][\d.]+$`

/** CEL for "both addresses are of one IP family". The text has a blank or a dash between them. */
export const areOneFamilyInCel = (cel: string): string =>
  `(!${matches(cel, MIXED)} || ${matches(cel, '(?i)[0:]:ffff:')})`
