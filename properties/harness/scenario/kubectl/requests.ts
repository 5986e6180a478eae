/** What the requests of a command say about its objects. */
import type { Request } from "#impl/ports/api.ts"
import type { KubectlAction } from "#model/events/kubectl.ts"
import type { CommittedObjects } from "#harness/manifests/helm/committed-objects.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { nameIn, requestsIn } from "#harness/run/script/kubectl.ts"

const waitingCommands: ReadonlySet<string> = new Set(["delete", "drain", "rollout", "scale", "wait"])

/**
 * The object for which a failed command has waited, as "Deployment shop/web". kubectl waits for its objects in turn, so
 * that is the last one that it asked for. A drain repeats its requests only for the pods that remain.
 */
export const awaitedObject = (
  command: string,
  actions: ReadonlyArray<KubectlAction>,
  objects: CommittedObjects
): string | undefined => {
  if (!waitingCommands.has(command)) return undefined
  // kubectl asks for the Namespace of an object that it does not find.
  const isOfAwaited = ({ resource, verb }: Request): boolean => resource !== "namespaces" || verb !== "get"
  const request = requestsIn(actions).filter(isOfAwaited).findLast(nameIn)
  if (request === undefined) return undefined
  const key = request.namespace ? `${request.namespace}/${nameIn(request)}` : nameIn(request)!
  const object = objects.committed(request.resource).get(key)
  return object && subjectOf(object)
}
