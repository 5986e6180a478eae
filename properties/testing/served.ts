/** A served cluster in the test's own process, and a client for it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import type { IncomingHttpHeaders, IncomingMessage } from "node:http"
import { Agent, request } from "node:https"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { listen, type ListenOptions } from "#impl/http/server.ts"
import { headerOf, judging } from "#harness/options/checks.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Broken } from "#harness/run.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { SessionFiles } from "#harness/external/server/session-files.ts"
import { sessionInput } from "#harness/modes/serve/session-input.ts"

export interface Sent {
  /** An object is sent as JSON. */
  readonly body?: object | string
  readonly headers?: Readonly<Record<string, string>>
}
export interface Answer {
  readonly code: number
  readonly headers: IncomingHttpHeaders
  /** Parsed if it is JSON. */
  readonly body: unknown
}

export const served = async (
  checks = judging().options, topology: Partial<RunInput["topology"]> = {}, options: ListenOptions = {}
) => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-serve-"))
  const base = sessionInput(1)
  const input = { ...base, topology: { ...base.topology, ...topology } }
  const server = await listen(0, { rbac: input.topology.rbac === true, ...options })
  const violations = new Array<Broken>()
  const files = new SessionFiles(directory, "session", input)
  const cluster = new LiveCluster({ input, checks, files, onViolation: (broken) => violations.push(broken),
    onFailure: (error) => { throw error } })
  server.serve(cluster)
  const agent = new Agent({ ca: server.certificate, keepAlive: true })
  const open = (method: string, path: string, { body = "", headers }: Sent = {}): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const bytes = Buffer.from(typeof body === "string" ? body : JSON.stringify(body))
      request(server.url, { agent, method, path, headers: { authorization: `Bearer ${server.token}`,
        "content-length": bytes.length, ...headers } }, resolve).on("error", reject).end(bytes)
    })
  return {
    cluster, files, server, violations, open,
    /** Writes a kubeconfig and returns its path. */
    kubeconfig: (): string => {
      writeFileSync(join(directory, "kubeconfig"), kubeconfigOf(server))
      return join(directory, "kubeconfig")
    },
    send: async (method: string, path: string, sent?: Sent): Promise<Answer> => {
      const response = await open(method, path, sent)
      const [{ headers, statusCode }, body] = [response, await text(response)]
      return { code: statusCode!, headers, body: headers["content-type"]?.includes("json") ? JSON.parse(body) : body }
    },
    /** Ends the session, and returns its result and its trace. */
    finish: async () => {
      server.close()
      const { input: whole, released, result } = await cluster.finish()
      files.finish(headerOf(whole, result.broken, { why: "a test" }))
      return { released, result, trace: readFileSync(files.trace, "utf8") }
    },
    remove: (): void => rmSync(directory, { recursive: true, force: true })
  }
}
