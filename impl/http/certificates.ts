/** Makes X.509 certificates in memory. */
import { isIP } from "node:net"
import { generate } from "selfsigned"

/** Both in PEM. */
export interface KeyPair {
  readonly cert: string
  readonly key: string
}

export interface Certified {
  /** Kubernetes reads a user from `name`, and groups from `organizations`. */
  readonly name: string
  readonly organizations?: ReadonlyArray<string>
  /** DNS names or IP addresses. */
  readonly hosts?: ReadonlyArray<string>
}

/** Without `authority`, the certificate is self-signed and is its own authority. */
export const certify = async (
  { name, organizations = [], hosts = [] }: Certified, authority?: KeyPair
): Promise<KeyPair> => {
  const altNames = hosts.map((host) => isIP(host) === 0 ? { type: 2 as const, value: host }
    : { type: 7 as const, ip: host })
  const subject = [{ name: "commonName", value: name }, ...organizations.map((value) => ({ shortName: "O", value }))]
  const made = await generate(subject, {
    keyType: "ec", algorithm: "sha256", ...authority === undefined ? {} : { ca: authority }, extensions: [
      { name: "basicConstraints", cA: authority === undefined },
      ...hosts.length === 0 ? [] : [{ name: "subjectAltName" as const, altNames }]
    ]
  })
  return { cert: made.cert, key: made.private }
}
