# The differences from earlier releases that promises.test.ts accepts. Each entry repeats lines of that test, and says why
# they break nothing. CONTRIBUTING.md lists the kinds.

- version: 0.6.0
  kind: corrected
  why: 'A Service with the policy Local also gets a host route inside its aggregate, so the warning is needless.'
  lines:
    - 'changed: frr.conf has the new line "network X route-map class-cc877f", in aggregation-local-policy'
    - 'lost: explain[] .remarks[].code, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].kind, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].name, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].namespace, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].path, in aggregation-local-policy'
    - 'lost: explain[] .remarks[].severity, in aggregation-local-policy'

- version: 0.6.0
  kind: corrected
  why: 'The controller gives out no address of a node, a router, a ClusterIP or a Service of another class, and does not count it as available.'
  lines:
    - 'changed: plan .controller.pools.pool.availableIPv4, in address-large-pools: 16646142 → 16646139'

- version: 0.6.0
  kind: corrected
  why: '`render` and plans hide passwords, and the comments of custom FRR configuration. `render --show-secrets` prints the former text.'
  lines:
    - 'changed: frr.conf has the new line "# ***", in bgp-extras-comment'
    - 'changed: frr.conf has the new line "neighbor X password ***", in bgp-ebgp-multihop and 10 more'
    - 'changed: plan .speaker.frr.extras, in bgp-extras-comment: "# hello from the network team\n" → "# ***\n"'
    - 'lost: frr.conf line "# hello from the network team", in bgp-extras-comment'
    - 'lost: frr.conf line "neighbor X password s3cret", in bgp-ebgp-multihop and 6 more'
    - 'lost: frr.conf line "neighbor X password secret-word", in frrconfig-password-of-peer and 1 more'
    - 'lost: frr.conf line "neighbor X password your-secure-password", in guide-bgp-peer-authenticated and 1 more'

- version: 0.6.0
  kind: optionalPermissions
  why: 'The controller may create the Secret `ferrule-hide-names`. Without that, port 7472 shows names as before.'
  lines:
    - 'permissions: install.yaml Role controller: create secrets ferrule-hide-names, patch secrets ferrule-hide-names'
    - 'permissions: operator.yaml Role controller: create secrets ferrule-hide-names, patch secrets ferrule-hide-names'
