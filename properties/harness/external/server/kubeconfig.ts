/** The kubeconfig of a served cluster. */
import { parse, stringify } from "yaml"
import type { KeyPair } from "#impl/http/certificates.ts"

export interface Credentials {
  readonly url: string
  /** The server's certificate in PEM. */
  readonly certificate: string
  /** The administrator's bearer token. */
  readonly token: string
  /** The same user's certificate, for a client that takes no token. */
  readonly client?: KeyPair | undefined
}

const name = "plimsoll"
const heading = "# Written by plimsoll serve. It is valid until that process ends.\n"

export const kubeconfigOf = (
  { certificate, client, token, url }: Credentials, namespace?: string
): string => heading + stringify({
  apiVersion: "v1", kind: "Config", "current-context": name,
  clusters: [{ name, cluster: { server: url, "certificate-authority-data": btoa(certificate) } }],
  users: [{ name, user: { token,
    ...client && { "client-certificate-data": btoa(client.cert), "client-key-data": btoa(client.key) } } }],
  contexts: [{ name, context: { cluster: name, user: name, namespace } }]
}, { lineWidth: 0 })

/** Reads what `kubeconfigOf` wrote. */
export const credentialsIn = (text: string): Credentials => {
  const { clusters: [{ cluster }], users: [{ user }] } = parse(text) as {
    clusters: [{ cluster: Record<"server" | "certificate-authority-data", string> }]; users: [{ user: Credentials }] }
  return { url: cluster.server, certificate: atob(cluster["certificate-authority-data"]), token: user.token }
}

/** False for a file that may hold someone's other clusters. kubectl drops the heading when it edits a kubeconfig. */
export const isOwnKubeconfig = (text: string): boolean => text.trim() === "" || text.startsWith(heading)
  || (text.match(/^\s*server:/gm)?.length === 1 && /^current-context: plimsoll$/m.test(text))
