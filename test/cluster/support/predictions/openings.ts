// The first edits of each cluster of the drill `predictions`. They make every seed reach the options of a pool, and they state
// their effects themselves, because a preview and the product would agree on a fault that they share.

/** Without a value, the field gets its first choice again. The pattern must match the effects, joined by `; `. */
type Opening = readonly [key: string, value: unknown, effects: RegExp]

const POOL = 'IPAddressPool both'

export const OPENINGS: readonly (readonly Opening[])[] = [
  [
    [
      `${POOL} localSharing`,
      null,
      /^losesAddress \S+sharer-b IPv4; losesAddress \S+sharer-c IPv4; web/,
    ],
    [`${POOL} localSharing`, undefined, /gainsAnswer \S+sharer-b.*gainsRoute \S+sharer-b/],
    [`${POOL} extraClasses`, null, /^losesAnswer \S+class.*losesRoute \S+gateway/],
    [`${POOL} extraClasses`, undefined, /^gainsAnswer \S+class.*gainsRoute \S+gateway/],
    [`${POOL} ranges`, 'onlyIpv4', /^losesAddress shop\/both-a IPv6; web/],
    [`${POOL} ranges`, undefined, /^gainsAddress shop\/both-a IPv6.*networkIsNew/],
    [
      'L2Advertisement lan nodeSelectors',
      [{ matchLabels: { 'kubernetes.io/hostname': 'n1' } }],
      /losesAnswer \S+sharer-b/,
    ],
  ],
  [
    [`${POOL} acceptExternalIPs`, null, /^webhookIsSilent$/],
    [`${POOL} ranges`, 'onlyIpv6', /losesAddress shop\/both-a IPv4;/],
    [`${POOL} ranges`, undefined, /gainsAddress shop\/both-a IPv4/],
    [`${POOL} acceptExternalIPs`, undefined, /^changesAddress \S+external/],
    [`${POOL} ranges`, 'absolute', /^losesAddress \S+host IPv4; web/],
    [`${POOL} ranges`, undefined, /^webhookIsSilent; networkIsNew/],
    [`${POOL} ranges`, 'otherNetwork', /^changesAddress shop\/both-a IPv6; (\S+ \S+ IPv6; )+web/],
    [`${POOL} ranges`, 'onlyIpv6', /networkIsNew; changesAddress shop\/both-a IPv4,IPv6/],
    [`${POOL} ranges`, undefined, /gainsAddress shop\/both-a IPv4/],
  ],
]
