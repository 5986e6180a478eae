/** Self-signed certificates for the recorder's tests. Each one is its own certificate authority. */
import { certify, type KeyPair } from "#impl/http/certificates.ts"

export type TestCertificate = KeyPair

/** `hosts` are DNS names or IP addresses. Kubernetes reads a user from `name` and a group from `organization`. */
export const testCertificate = (
  name: string, hosts: ReadonlyArray<string> = [], organization = "tests"
): Promise<TestCertificate> => certify({ name, hosts, organizations: [organization] })
