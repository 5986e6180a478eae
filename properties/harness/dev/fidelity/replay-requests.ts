/**
 * Replays recorded requests at their own times over HTTPS against the simulated API server and etcd, and compares the
 * responses with the recorded ones.
 */
import { builtInApiResource } from "#impl/http/api-resources.ts"
import { targetOf } from "#impl/http/paths.ts"
import { Refusal } from "#impl/http/refusals.ts"
import { withViews } from "#impl/http/views.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { comparable, compare, sameManagers } from "#harness/dev/fidelity/compare.ts"
import { Names } from "#harness/dev/fidelity/names.ts"
import type { Json, Recorded } from "#harness/dev/fidelity/recorded-requests.ts"
import { type SteppedServer, steppedServer } from "#harness/dev/fidelity/stepped-server.ts"

export interface Verdict {
  readonly recorded: Recorded
  readonly resource: string
  /** "POST", "PATCH (json-patch)", "PUT of status" … */
  readonly verb: string
  readonly differs: ReadonlyArray<string>
  /** Whether the error messages are identical too. Undefined if there is none. */
  readonly sameWords: boolean | undefined
  /** The same for the warnings, and for the managedFields of an object. */
  readonly sameWarnings: boolean | undefined
  readonly sameManagers: boolean | undefined
}

const resources = withViews(builtInResources.map(builtInApiResource))

const labelsOf = ({ method, path, type }: Recorded): Pick<Verdict, "resource" | "verb"> => {
  try {
    const { resource: { resource }, subresource } = targetOf(path.split("?")[0]!, resources)
    const patch = method === "PATCH" ? ` (${type.replace(/^application\/|\+\w+$/g, "")})` : ""
    return { resource, verb: `${method}${subresource && ` of ${subresource}`}${patch}` }
  } catch (error) {
    if (error instanceof Refusal) return { resource: "(unknown path)", verb: method }
    throw error
  }
}

const nameOf = (object: unknown): string =>
  String((object as { readonly metadata?: Json } | undefined)?.metadata?.["name"] ?? "")

/** True of the real server's own writes. The simulated server makes them too, so the object is only read. */
const isServersOwnWrite = ({ answer: response, by, method }: Recorded, resource: string): boolean => {
  if (by === "system:apiserver" && resource === "poddisruptionbudgets") return true
  if (by !== "system:apiserver" || method !== "POST") return false
  return resource === "namespaces" || resource === "servicecidrs"
    || nameOf(response) === (resource === "services" ? "kubernetes" : "10.96.0.1")
}

const asRead = (recorded: Recorded): Recorded => {
  const path = recorded.path.split("?")[0]!
  return { ...recorded, method: "GET", body: undefined, code: 200,
    path: recorded.method === "POST" ? `${path}/${nameOf(recorded.answer)}` : path }
}

/**
 * True of a difference that is ignored: the simulated server creates its system objects before the first request, so
 * they are older and already ready.
 */
const isStartUpDifference = (difference: string, isServerWrite: boolean, resource: string): boolean =>
  ((isServerWrite || resource === "servicecidrs") && difference.startsWith("metadata.creationTimestamp"))
    || (resource === "servicecidrs"
      && /^status\.conditions(\[0\]\.lastTransitionTime|: real nothing)/.test(difference))

const learn = (names: Names, real: unknown, simulated: unknown): void => {
  const [realItems, items] = [real, simulated].map((one) => (one as Json | undefined)?.["items"])
  if (!Array.isArray(realItems) || !Array.isArray(items)) names.learn(real, simulated)
  else realItems.forEach((one, i) => names.learn(one, items[i]))
}

const replay = async (server: SteppedServer, names: Names, recorded: Recorded): Promise<Verdict> => {
  const labels = labelsOf(recorded)
  const isServerWrite = isServersOwnWrite(recorded, labels.resource)
  const asked = isServerWrite ? asRead(recorded) : recorded
  const answered = await server.send({ ...asked, path: names.path(asked.path), body: names.body(asked.body) })
  const [real, simulated] = [comparable(asked), comparable(answered)]
  learn(names, real.object, simulated.object)
  return {
    recorded, ...labels,
    differs: compare(real, simulated, names).filter((one) => !isStartUpDifference(one, isServerWrite, labels.resource)),
    sameWords: real.message === "" ? undefined : real.message === simulated.message,
    sameWarnings: asked.warning === "" && answered.warning === "" ? undefined : asked.warning === answered.warning,
    sameManagers: sameManagers(real, simulated, names)
  }
}

/** Sends the requests one by one. Rejects if the simulated API server throws or does not answer. */
export const play = async (requests: ReadonlyArray<Recorded>): Promise<ReadonlyArray<Verdict>> => {
  const [server, names, verdicts] = [await steppedServer(requests[0]!.at_ms), new Names(), new Array<Verdict>()]
  try {
    for (const recorded of requests) verdicts.push(await replay(server, names, recorded))
  } finally {
    server.close()
  }
  return verdicts
}
