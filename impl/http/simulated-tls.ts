/**
 * Connects to a webhook on virtual time. OpenSSL would compare its certificate with the host's clock.
 * Deviates: On virtual time, a webhook's certificate is checked for its issuer and its name, but not for its dates.
 * (row webhook-calls)
 */
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import { Agent } from "node:https"
import { checkServerIdentity, connect, type DetailedPeerCertificate, type TLSSocket } from "node:tls"
import type { SimulatedHost } from "#impl/http/simulated-host.ts"

const isSignedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)

const isTrusted = (peer: DetailedPeerCertificate, authorities: ReadonlyArray<X509Certificate>): boolean => {
  const certificate = new X509Certificate(peer.raw)
  if (authorities.some((authority) => authority.raw.equals(peer.raw) || isSignedBy(certificate, authority))) return true
  const issuer = peer.issuerCertificate as DetailedPeerCertificate | undefined
  if (issuer === undefined || issuer === peer) return false
  return isSignedBy(certificate, new X509Certificate(issuer.raw)) && isTrusted(issuer, authorities)
}

export interface WebhookServer {
  readonly hostname: string
  readonly port: number
  /** Its authorities, in PEM. */
  readonly bundle: string
}

const connectTls = async (host: SimulatedHost, { bundle, hostname, port }: WebhookServer): Promise<TLSSocket> => {
  const socket = host.connect(port)
  if (socket === undefined) throw new Error(`dial tcp ${hostname}:${port}: connect: connection refused`)
  const secured = connect({ socket, ca: bundle, rejectUnauthorized: false }).on("error", () => {})
  await once(secured, "secureConnect")
  const peer = secured.getPeerCertificate(true)
  const authorities = (bundle.match(/-+BEGIN CERTIFICATE-+[^-]+-+END CERTIFICATE-+/g) ?? []).map(
    (pem) => new X509Certificate(pem)
  )
  if (!isTrusted(peer, authorities)) throw new Error("x509: certificate signed by unknown authority")
  const mismatch = checkServerIdentity(hostname.replace(/^\[|\]$/g, ""), peer)
  if (mismatch !== undefined) throw mismatch
  return secured
}

/** By host and server. A handshake costs more than most calls. */
const agents = new WeakMap<SimulatedHost, Map<string, Agent>>()

/** An agent that keeps its connections open, as the API server does. */
export const agentFor = (host: SimulatedHost, server: WebhookServer): Agent => {
  const own = agents.get(host) ?? new Map<string, Agent>()
  const key = JSON.stringify(server)
  agents.set(host, own)
  if (own.has(key)) return own.get(key)!
  const agent = new Agent({ keepAlive: true })
  agent.createConnection = (_options, done) => {
    connectTls(host, server).then(
      (socket) => done!(null, socket),
      (error: Error) => done!(error, undefined!)
    )
    return undefined
  }
  own.set(key, agent)
  return agent
}
