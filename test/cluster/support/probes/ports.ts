// The ports that the Pods of the drill `probes` offer. Pods, clients and cases share this file, so it loads nothing.

export const SERVED = 'served\n'

export const POD_PORTS = {
  web: 8080,
  localhost: 8081,
  udp: 8082,
  ipv4Only: 8083,
  firstPodOnly: 8084,
  largePage: 8085,
  greeting: 8086,
  closed: 8089,
} as const
