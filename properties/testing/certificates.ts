/** Self-signed certificates for the recorder's tests. Each one is its own certificate authority. */
import { isIP } from "node:net"
import { generate } from "selfsigned"

export interface TestCertificate {
  readonly cert: string
  readonly key: string
}

/** `hosts` are DNS names or IP addresses. Kubernetes reads a user from `name` and a group from `organization`. */
export const testCertificate = async (
  name: string, hosts: ReadonlyArray<string> = [], organization = "tests"
): Promise<TestCertificate> => {
  const altNames = hosts.map((host) => isIP(host) === 0 ? { type: 2 as const, value: host }
    : { type: 7 as const, ip: host })
  const made = await generate([{ name: "commonName", value: name }, { shortName: "O", value: organization }], {
    keyType: "ec", algorithm: "sha256", extensions: [
      { name: "basicConstraints", cA: true },
      ...hosts.length === 0 ? [] : [{ name: "subjectAltName" as const, altNames }]
    ]
  })
  return { cert: made.cert, key: made.private }
}
