/**
 * Reads a client's identity from its certificate and from its impersonation headers.
 *
 * Source: apiserver authentication/request/x509, endpoints/filters/impersonation/impersonation.go, v1.36.
 * Deviates: Only the verb `impersonate` permits impersonation; the verbs of constrained impersonation do not.
 * (row client-requests)
 */
import type { TLSSocket } from "node:tls"
import { invalidRequest } from "#impl/http/refusals.ts"
import { actionOn, type ResourceAction } from "#model/objects/rbac.ts"

/** UserInfo of authentication.k8s.io/v1. */
export interface Identity {
  readonly username: string
  readonly uid?: string
  readonly groups: ReadonlyArray<string>
  readonly extra?: Readonly<Record<string, ReadonlyArray<string>>>
}

export const authenticationGroup = "authentication.k8s.io"
export const [authenticated, unauthenticated] = ["system:authenticated", "system:unauthenticated"]
export const anonymous: Identity = { username: "system:anonymous", groups: [unauthenticated] }

export const accountGroups = (namespace: string): ReadonlyArray<string> =>
  ["system:serviceaccounts", `system:serviceaccounts:${namespace}`]

/** The subject of the connection's client certificate, if the server's client authority signed it. */
export const certifiedIdentity = (socket: TLSSocket): Identity | undefined => {
  // A resumed TLS session without a certificate also counts as authorized, and has no subject.
  const subject = socket.authorized ? socket.getPeerCertificate()?.subject : undefined
  const username = [subject?.CN ?? []].flat().at(-1)
  return username ? { username, groups: [...new Set([subject?.O ?? [], authenticated].flat())] } : undefined
}

const extraPrefix = "impersonate-extra-"

const unescaped = (key: string): string => {
  try {
    return decodeURIComponent(key)
  } catch {
    return key
  }
}

/**
 * The identity that the headers ask for, and what the client must be allowed for that. Takes the raw headers, because
 * Node joins repeated ones with commas. Throws Refusal.
 */
export const impersonationIn = (
  rawHeaders: ReadonlyArray<string>
): { readonly identity: Identity; readonly needs: ReadonlyArray<ResourceAction> } | undefined => {
  const headers = new Map<string, ReadonlyArray<string>>()
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!.toLowerCase()
    const value = rawHeaders[i + 1]!
    // Node reads a header as Latin-1, and Go writes UTF-8.
    if (name.startsWith("impersonate-")) {
      headers.set(name, [...headers.get(name) ?? [], Buffer.from(value, "latin1").toString()])
    }
  }
  const [username = "", uid = ""] = [headers.get("impersonate-user")?.[0], headers.get("impersonate-uid")?.[0]]
  const given = headers.get("impersonate-group")
  const extra = [...headers].filter(([name]) => name.startsWith(extraPrefix))
    .map(([name, values]) => [unescaped(name.slice(extraPrefix.length)), values] as const)
  const need = (group: string, resource: string, name: string, namespace = ""): ResourceAction =>
    actionOn("impersonate", group, resource, namespace, name)
  const others = [
    ...(given ?? []).map((group) => need("", "groups", group)),
    ...extra.flatMap(([subresource, values]) =>
      values.map((value) => ({ ...need(authenticationGroup, "userextras", value), subresource }))),
    ...uid === "" ? [] : [need(authenticationGroup, "uids", uid)]
  ]
  if (username === "" && others.length === 0) return undefined
  if (username === "") throw invalidRequest(`requested ${others[0]!.resource} without impersonating a user`)
  const [, namespace, account = ""] = /^system:serviceaccount:([a-z0-9-]+):([a-z0-9.-]+)$/.exec(username) ?? []
  const groups = given ?? (namespace === undefined ? [] : accountGroups(namespace))
  const implied = username === anonymous.username ? unauthenticated : authenticated
  return {
    identity: { username, ...uid !== "" && { uid }, ...extra.length > 0 && { extra: Object.fromEntries(extra) },
      groups: groups.includes(implied) || groups.includes(unauthenticated) ? groups : [...groups, implied] },
    needs: [namespace === undefined ? need("", "users", username) : need("", "serviceaccounts", account, namespace),
      ...others]
  }
}
