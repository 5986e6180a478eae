/** Decides who a client is, and what the HTTP server may answer to it. */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto"
import type { Http2ServerRequest } from "node:http2"
import type { TLSSocket } from "node:tls"
import type { Backend } from "#impl/http/backend.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { notSimulated, unauthorized } from "#impl/http/refusals.ts"
import type { User } from "#impl/ports/api.ts"

const digestOf = (text: string): Buffer => createHash("sha256").update(text).digest()

/** The subject of the connection's client certificate, if the server's client authority signed it. */
const certifiedUser = (socket: TLSSocket): User | undefined => {
  // A resumed TLS session without a certificate also counts as authorized, and has no subject.
  const subject = socket.authorized ? socket.getPeerCertificate()?.subject : undefined
  const name = [subject?.CN ?? []].flat().at(-1)
  return name ? { name, groups: [...new Set([subject?.O ?? [], "system:authenticated"].flat())] } : undefined
}

export class Access {
  /** The administrator's bearer token. */
  readonly token = randomBytes(24).toString("base64url")

  /** Throws Refusal. */
  userOf({ headers, socket }: Http2ServerRequest, path: string, _backend: Backend): User {
    const isKnown = timingSafeEqual(digestOf(headers.authorization ?? ""), digestOf(`Bearer ${this.token}`))
    const certified = certifiedUser(socket as TLSSocket)
    if (certified === undefined && !isKnown && path !== "/version") throw unauthorized()
    if (Object.keys(headers).some((name) => name.startsWith("impersonate-"))) throw notSimulated("impersonation")
    return certified ?? { name: "plimsoll-admin", groups: ["system:masters", "system:authenticated"] }
  }

  /** Sees each call first. Returns undefined to pass it on. Throws Refusal. */
  answer({ path }: Call): Promise<Reply> | undefined {
    const group = /^\/apis\/(auth(?:entic|oriz)ation\.k8s\.io)\/v1\/./.exec(path)?.[1]
    if (group !== undefined) throw notSimulated(`the API group ${group}`)
    return undefined
  }
}
