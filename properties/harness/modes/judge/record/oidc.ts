/**
 * The auth-provider `oidc`: uses the kubeconfig's id-token, refreshes it when it has expired, and saves the new tokens.
 * They must be saved because a provider that rotates refresh tokens invalidates the one that kubectl would use next.
 *
 * Source: client-go plugin/pkg/client/auth/oidc/oidc.go, v0.36.
 */
import { realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs"
import type { OutgoingHttpHeaders } from "node:http"
import { text as textOf } from "node:stream/consumers"
import { describeError, CannotRecord } from "#harness/modes/judge/record/errors.ts"
import { Fields } from "#harness/modes/judge/record/fields.ts"
import { parseKubeconfig } from "#harness/modes/judge/record/kubeconfig.ts"
import type { Credential, Session } from "#harness/modes/judge/record/plugin-process.ts"
import { proxyFor } from "#harness/modes/judge/record/proxy.ts"
import { send, withTimeout } from "#harness/modes/judge/record/transport.ts"

/** A token counts as expired this much earlier, to allow for clock skew. */
const expiryDelta_ms = 10_000

/** Undefined if the token is not a JWT with an `exp` claim. */
const expiryOf = (token: string): number | undefined => {
  try {
    const { exp } = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString()) as { exp?: unknown }
    return typeof exp === "number" ? exp * 1_000 - expiryDelta_ms : undefined
  } catch {
    return undefined
  }
}

type Tokens = Readonly<Record<"id-token" | "refresh-token", string>>

const refresh = async (config: Fields, refreshToken: string, session: Session): Promise<Tokens> => {
  const signal = withTimeout(session.stop, session.timeout_ms)
  const ca = config.pem("idp-certificate-authority")
  const call = async (address: string, headers: OutgoingHttpHeaders, form?: Record<string, string>) => {
    const url = new URL(address)
    const response = await send(url, { ca, proxy: proxyFor(url, session.host.env) }, form === undefined
      ? { headers, signal } : { signal, body: new URLSearchParams(form).toString(),
        headers: { ...headers, "content-type": "application/x-www-form-urlencoded" } })
    const text = await textOf(response)
    try {
      return { code: response.statusCode, body: new Fields(JSON.parse(text), address) }
    } catch {
      return { code: response.statusCode, body: new Fields({}, address) }
    }
  }
  const issuer = config.text("idp-issuer-url").replace(/\/$/, "")
  const discovery = await call(`${issuer}/.well-known/openid-configuration`, {})
  const endpoint = discovery.body.text("token_endpoint")
  if (endpoint === "") throw new Error(`its discovery document has no token_endpoint (HTTP status ${discovery.code})`)

  const [id, secret] = [config.text("client-id"), config.text("client-secret")]
  const grant = { grant_type: "refresh_token", refresh_token: refreshToken }
  const basic = Buffer.from(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`).toString("base64")
  // Providers differ in where they expect the client's identity. Go's oauth2 tries the same two places.
  const first = await call(endpoint, { authorization: `Basic ${basic}` }, grant)
  const { body, code } = first.code === 200 ? first
    : await call(endpoint, {}, { ...grant, client_id: id, ...(secret !== "" && { client_secret: secret }) })
  if (code !== 200) throw new Error(`${body.text("error") || "the request was rejected"} (HTTP status ${code})`)
  if (!body.has("id_token")) throw new Error("the response has no id_token")
  return { "id-token": body.text("id_token"), "refresh-token": body.text("refresh_token") || refreshToken }
}

/** Replaces the kubeconfig atomically, under the lock file that kubectl uses. Keeps comments and the file's mode. */
const save = (config: Fields, usedRefreshToken: string, tokens: Tokens): void => {
  const lock = `${config.file}.lock`
  writeFileSync(lock, "", { flag: "wx" })
  const target = realpathSync(config.file)
  const temporary = `${target}.${process.pid}.tmp`
  try {
    const { document, text } = parseKubeconfig(target)
    if (document.getIn([...config.path,
      "refresh-token"]) !== usedRefreshToken) throw new Error("the file has changed meanwhile")
    for (const [key, value] of Object.entries(tokens)) document.setIn([...config.path, key], value)
    const updated = text.trimStart().startsWith("{") ? `${JSON.stringify(document.toJS(), null, 2)}\n`
      : document.toString({ lineWidth: 0, indentSeq: false })
    writeFileSync(temporary, updated, { flag: "wx", mode: statSync(target).mode & 0o777 })
    renameSync(temporary, target)
  } finally {
    rmSync(temporary, { force: true })
    rmSync(lock, { force: true })
  }
}

/** `readConfig` reads the provider's config again: kubectl may have refreshed the tokens since the last call. */
export const oidcSource = (readConfig: () => Fields, session: Session): (() => Promise<Credential>) => {
  /** Tokens that could not be saved, and the refresh token in the file that they replace. */
  let unsaved: { readonly replaces: string; readonly tokens: Tokens } | undefined
  return async () => {
    const config = readConfig()
    const inFile = config.text("refresh-token")
    let tokens = unsaved?.replaces === inFile ? unsaved.tokens
      : { "id-token": config.text("id-token"), "refresh-token": inFile }
    if (tokens["id-token"] === "" || (expiryOf(tokens["id-token"]) ?? Infinity) <= session.now()) {
      if (inFile === "" || !config.has("idp-issuer-url")) {
        throw config.error("id-token", "it is missing or expired, and there is no refresh-token with an idp-issuer-url")
      }
      tokens = await refresh(config, tokens["refresh-token"], session).catch((error: unknown) => {
        throw new CannotRecord(
          `cannot refresh the OIDC token at ${config.text("idp-issuer-url")}: ${describeError(error)}`)
      })
      try {
        save(config, inFile, tokens)
        unsaved = undefined
      } catch (error) {
        unsaved = { replaces: inFile, tokens }
        session.warn(`cannot save the refreshed OIDC token in ${config.file}: ${describeError(error)}`)
      }
    }
    return { authorization: `Bearer ${tokens["id-token"]}`, expires_ms: expiryOf(tokens["id-token"]) }
  }
}
