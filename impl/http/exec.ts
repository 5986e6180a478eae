/**
 * Answers `pods/exec` for a backend that knows the results of commands. No command runs.
 * Source: pkg/registry/core/pod/strategy.go ExecLocation, pkg/kubelet/server/server.go getExec, v1.36.
 * Deviates: The request passes no admission, and the standard input is discarded. (row client-requests)
 */
import type { IncomingHttpHeaders } from "node:http"
import { internalError, methodNotAllowed, notFound } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { execProtocolFor, type Stream } from "#impl/http/exec-protocols.ts"
import { containerOf, statusOf } from "#impl/http/logs.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { Pod } from "#model/objects/pod.ts"

const execPath = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/exec$/

const exitStatus = (exitCode: number): object =>
  exitCode === 0
    ? { metadata: {}, status: "Success" }
    : {
        metadata: {},
        status: "Failure",
        message: `command terminated with non-zero exit code: ${exitCode}`,
        reason: "NonZeroExitCode",
        details: { causes: [{ reason: "ExitCode", message: String(exitCode) }] }
      }

/** In the order in which client-go opens them. A terminal has no separate standard error. */
const streamsOf = (query: URLSearchParams): ReadonlyArray<Stream> => {
  const isSet = (name: string): boolean => !/^(0|false)$/i.test(query.get(name) ?? "false")
  const standard = (["stdin", "stdout", "stderr"] as const).filter(isSet)
  if (standard.length === 0) throw invalidRequest("you must specify at least 1 of stdin, stdout, stderr")
  return isSet("tty") ? ["error", ...standard.filter((name) => name !== "stderr"), "resize"] : ["error", ...standard]
}

/** Returns undefined for any other path, and if the backend knows no results. Throws Refusal. */
export const execAt = ({ backend, method, path, query }: Call, headers: IncomingHttpHeaders): Reply | undefined => {
  const [, namespace = "", name] = execPath.exec(path) ?? []
  if (name === undefined || backend.onExec === undefined) return undefined
  if (method !== "GET" && method !== "POST") throw new Refusal(methodNotAllowed)
  const pod = backend.committed("pods").get(`${namespace}/${name}`) as Pod | undefined
  if (pod === undefined) throw new Refusal(notFound("pods", name))
  const container = containerOf(pod, query.get("container")).name
  if (!pod.spec.nodeName) throw invalidRequest(`pod ${name} does not have a host assigned`)
  const speak = execProtocolFor(headers)
  const streams = streamsOf(query)
  if (statusOf(pod, container)?.state.running === undefined) {
    throw new Refusal(internalError(`unable to upgrade connection: container not found ("${container}")`))
  }
  const exec = { namespace, pod: name, container, command: query.getAll("command") }
  const { exitCode = 0, stderr = "", stdout = "" } = backend.onExec(exec)
  const output = { stdout, stderr, error: JSON.stringify(exitStatus(exitCode)) }
  return { upgrade: (socket) => speak(socket, streams, output) }
}
