/**
 * Turns a kubeconfig's user into credentials, and caches those that a plugin or an identity provider issues.
 *
 * Source: client-go tools/clientcmd/client_config.go, transport/round_trippers.go, v0.36.
 * Deviates: `record` also accepts `token-file` and the auth-providers gcp and azure, which kubectl does not.
 */
import { readFileSync } from "node:fs"
import type { OutgoingHttpHeaders } from "node:http"
import { describeError } from "#harness/modes/judge/record/errors.ts"
import { execCredential } from "#harness/modes/judge/record/exec-plugin.ts"
import { Fields } from "#harness/modes/judge/record/fields.ts"
import type { Context } from "#harness/modes/judge/record/kubeconfig.ts"
import { oidcSource } from "#harness/modes/judge/record/oidc.ts"
import { type Credential, runPlugin, type Session } from "#harness/modes/judge/record/plugin-process.ts"
import type { ClientCertificate } from "#harness/modes/judge/record/transport.ts"

type Source = () => Promise<Credential>

/** Reads the file for every request, because the kubelet rotates it. A failed read keeps the last token. */
const tokenFileSource = (owner: Fields, key: string, token: string): Source => async () => {
  const file = owner.filePath(key)
  try {
    token = readFileSync(file, "utf8").trim() || token
  } catch (error) {
    if (token === "") throw owner.error(key, `cannot read ${file}: ${describeError(error)}`)
  }
  if (token === "") throw owner.error(key, `${file} is empty`)
  return { authorization: `Bearer ${token}`, expires_ms: 0 }
}

/** The auth-providers gcp and azure: a stored access token, and a command that prints a new one. */
const accessTokenSource = (config: Fields, session: Session): Source => async () => {
  const expires_ms = config.has("expiry") ? Date.parse(config.text("expiry"))
    : config.has("expires-on") ? Number(config.text("expires-on")) * 1_000 : Infinity
  if (config.has("access-token") && !(expires_ms <= session.now())) {
    return { authorization: `Bearer ${config.text("access-token")}`, expires_ms }
  }
  if (!config.has("cmd-path")) throw config.error("access-token", "it is missing or expired, and there is no cmd-path")
  const command = `"${config.text("cmd-path")}" ${config.text("cmd-args")}`.trim()
  const output = new Fields(await runPlugin({ command }, session), `the output of ${config.text("cmd-path")}`)
  // The keys are JSONPath templates such as {.credential.access_token}.
  const pick = (key: string, byDefault: string): string => {
    const steps = (config.text(key) || byDefault).match(/[^{}.$[\]'"]+/g) ?? []
    return steps.slice(0, -1).reduce((fields, step) => fields.mapping(step), output).text(steps.at(-1) ?? "")
  }
  const token = pick("token-key", "{.access_token}")
  if (token === "") throw config.error("token-key", "the output of cmd-path has no token at this path")
  const expiry = pick("expiry-key", "{.token_expiry}")
  return { authorization: `Bearer ${token}`, expires_ms: Date.parse(expiry) || undefined }
}

const providerConfig = (user: Fields): Fields => user.mapping("auth-provider").mapping("config")

/** Static credentials take precedence over a plugin, as in client-go. */
const sourceFor = ({ cluster, user }: Context, reload: () => Context, session: Session): Source => {
  const token = user.text("token").trim()
  if (user.has("tokenFile")) return tokenFileSource(user, "tokenFile", token)
  if (token !== "") return async () => ({ authorization: `Bearer ${token}` })
  if (user.has("token-file")) return tokenFileSource(user, "token-file", "")
  if (user.has("username") || user.has("password")) {
    const basic = Buffer.from(`${user.text("username")}:${user.text("password")}`).toString("base64")
    return async () => ({ authorization: `Basic ${basic}` })
  }
  const config = providerConfig(user)
  const exec = [user, config].find((owner) => owner.has("exec"))?.mapping("exec")
  const hasCertificate = user.has("client-certificate") || user.has("client-certificate-data")
  if (exec !== undefined) return hasCertificate ? async () => ({}) : () => execCredential(exec, cluster, session)
  if (!user.has("auth-provider")) return async () => ({})
  const provider = user.mapping("auth-provider").text("name")
  if (provider === "oidc") return oidcSource(() => providerConfig(reload().user), session)
  if (provider === "gcp" || provider === "azure") return accessTokenSource(config, session)
  if (config.has("tokenFile")) return tokenFileSource(config, "tokenFile", "")
  throw user.error("auth-provider", `the provider "${provider}" is not supported; use oidc or an exec plugin`)
}

const certificateOf = (user: Fields): ClientCertificate | undefined => {
  const cert = user.pem("client-certificate")
  if (cert === undefined) return undefined
  const key = user.pem("client-key")
  if (key === undefined) throw user.error("", "a client certificate needs client-key or client-key-data")
  return { cert, key }
}

/** Node sends one byte per character of a header; Go sends UTF-8. */
const utf8 = (text: string): string => Buffer.from(text).toString("latin1")

/** Percent-encodes the characters that a header's name cannot contain. */
const escapeKey = (key: string): string => encodeURIComponent(key).replaceAll("(", "%28").replaceAll(")", "%29")

const impersonation = (user: Fields): OutgoingHttpHeaders => {
  const [groups, extra] = [user.texts("as-groups"), user.mapping("as-user-extra")]
  const headers: OutgoingHttpHeaders = {
    ...(user.has("as-uid") && { "impersonate-uid": utf8(user.text("as-uid")) }),
    ...(groups.length > 0 && { "impersonate-group": groups.map(utf8) }),
    ...Object.fromEntries(Object.keys(extra.values).map((key) =>
      [`impersonate-extra-${escapeKey(key)}`, extra.texts(key).map(utf8)]))
  }
  if (user.has("as")) return { "impersonate-user": utf8(user.text("as")), ...headers }
  if (Object.keys(headers).length > 0) throw user.error("", "as-uid, as-groups and as-user-extra need `as`")
  return {}
}

export interface Authentication {
  readonly headers: OutgoingHttpHeaders
  readonly certificate: ClientCertificate | undefined
  /** Reports that the server responded 401, so that the next request obtains a new credential. */
  readonly rejected: () => void
}

/** Concurrent requests share one run of a plugin. `reload` reads the context from its files again. */
export const authenticator = (
  context: Context, reload: () => Context, session: Session
): (() => Promise<Authentication>) => {
  const source = sourceFor(context, reload, session)
  const impersonated = impersonation(context.user)
  let cached: Credential | undefined
  let pending: Promise<Credential> | undefined
  const obtain = async (): Promise<Credential> => {
    if (cached !== undefined && session.now() < (cached.expires_ms ?? Infinity)) return cached
    return pending ??= source().then((fresh) => cached = fresh).finally(() => pending = undefined)
  }
  return async () => {
    const credential = await obtain()
    const { authorization } = credential
    return {
      headers: { ...impersonated, ...(authorization !== undefined && { authorization }) },
      // Certificate files are read for every request, because they may be rotated.
      certificate: credential.certificate ?? certificateOf(context.user),
      rejected: () => {
        if (cached === credential) cached = undefined
      }
    }
  }
}
