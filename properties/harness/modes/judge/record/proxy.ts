/**
 * Chooses the proxy for a URL as Go does, from HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
 *
 * Source: golang.org/x/net/http/httpproxy.
 */
import { BlockList, isIP } from "node:net"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"
import type { Variables } from "#harness/modes/judge/record/kubeconfig.ts"

/** The host of a URL, without the brackets of an IPv6 address. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, "")

const family = (address: string): "ipv4" | "ipv6" => isIP(address) === 6 ? "ipv6" : "ipv4"

const isInSubnet = (host: string, network: string, prefix?: number): boolean => {
  const bits = family(network) === "ipv6" ? 128 : 32
  if (isIP(host) === 0 || isIP(network) === 0 || (prefix ?? 0) > bits) return false
  const subnet = new BlockList()
  subnet.addSubnet(network, prefix ?? bits, family(network))
  return subnet.check(host, family(host))
}

export const isLoopback = (host: string): boolean =>
  host === "localhost" || isInSubnet(host, "127.0.0.0", 8) || isInSubnet(host, "::1")

/** Whether one entry of NO_PROXY covers the host and port. */
const excludes = (entry: string, host: string, port: string): boolean => {
  if (entry === "*") return true
  const [, network, prefix] = /^(.+)\/(\d+)$/.exec(entry) ?? []
  if (network !== undefined) return isInSubnet(host, network, Number(prefix))
  const [, name = entry, onlyPort] = /^\[(.+)\]:(\d+)$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? []
  if (name === "" || (onlyPort !== undefined && onlyPort !== port)) return false
  if (isIP(name) !== 0) return isInSubnet(host, name)
  if (isIP(host) !== 0) return false
  const domain = name.replace(/^\*\./, ".")
  return domain.startsWith(".") ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`)
}

/** Parses a proxy's address. The error names `source` and not the address, which may contain a password. */
export const parseProxy = (address: string, source: string): URL => {
  const text = address.includes("://") ? address : `http://${address}`
  if (/^(https?|socks(4a?|5h?)?):/i.test(text) && URL.canParse(text)) return new URL(text)
  throw new CannotRecord(`${source} is not a valid proxy address: expected http://, https:// or socks5://HOST:PORT`)
}

/** The proxy that the environment sets for the URL; undefined means a direct connection. */
export const proxyFor = (url: URL, env: Variables): URL | undefined => {
  const variable = (name: string): string => env[name] || env[name.toLowerCase()] || ""
  const isTls = url.protocol === "https:"
  const name = isTls ? "HTTPS_PROXY" : "HTTP_PROXY"
  const [host, port] = [hostOf(url), url.port || (isTls ? "443" : "80")]
  if (variable(name) === "" || isLoopback(host)) return undefined
  const isExcluded = variable("NO_PROXY").split(",").some((entry) => excludes(entry.trim().toLowerCase(), host, port))
  return isExcluded ? undefined : parseProxy(variable(name), name)
}
