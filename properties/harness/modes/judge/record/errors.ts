/** The error that ends `record` with exit code 64, and one-line descriptions of system errors and HTTP failures. */

/** Recording cannot start or continue. The message is shown to the user. */
export class CannotRecord extends Error {}

const reasons: ReadonlyMap<string, string> = new Map(Object.entries({
  ECONNREFUSED: "the connection was refused", ECONNRESET: "the connection was reset", ENOTFOUND: "no such host",
  EAI_AGAIN: "the DNS server did not respond", ETIMEDOUT: "the connection timed out", EHOSTUNREACH: "no route to host",
  ENETUNREACH: "the network is unreachable", EPIPE: "the connection was reset", ENOENT: "there is no such file",
  EACCES: "permission was denied", EISDIR: "it is a directory", ENOSPC: "the disk is full",
  EROFS: "the file system is read-only", ENOTDIR: "a component of the path is not a directory",
  EPROTO: "the TLS handshake failed",
  ERR_OSSL_X509_KEY_VALUES_MISMATCH: "the client key does not match its certificate",
  ERR_OSSL_PEM_NO_START_LINE: "the client certificate is not in PEM format",
  ERR_OSSL_UNSUPPORTED: "the client key is not in PEM format", TimeoutError: "the request timed out"
}))

export const codeOf = (error: unknown): string | undefined =>
  error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : undefined

/** Describes an error in one line. */
export const describeError = (error: unknown): string => {
  if (error instanceof AggregateError && error.errors.length > 0) return describeError(error.errors[0])
  if (!(error instanceof Error)) return String(error)
  if (error.name === "AbortError" && error.cause !== undefined) return describeError(error.cause)
  return reasons.get(codeOf(error) ?? error.name) ??
    error.message.split("\n").find((line) => line.trim() !== "") ?? error.name
}

/** Returns the message of a Status, or else the start of the body, followed by the code. */
export const statusOf = (code: number, body: string): string => {
  try {
    const { message } = JSON.parse(body) as { readonly message?: unknown }
    if (typeof message === "string" && message !== "") return `${message} (${code})`
  } catch {
    // A proxy or load balancer responds with plain text or HTML.
  }
  const [first = ""] = body.trim().split("\n")
  return first === "" ? `HTTP status ${code}` : `${first.slice(0, 200)} (${code})`
}
