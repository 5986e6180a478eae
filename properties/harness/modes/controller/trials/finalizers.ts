/** Removes the finalizers that wait for a server which the controller cannot use, as an administrator would. */
import type { ScriptObject } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { linesAbout } from "#harness/modes/controller/trials/log.ts"
import { referencedBy } from "#harness/modes/controller/trials/sequences/references.ts"
import { soughtIn } from "#harness/modes/controller/trials/sought.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { sendOwn } from "#harness/external/server/owned-controller.ts"
import type { ObjectRef } from "#properties/framework/object-ref.ts"

const storedAs = (cluster: LiveCluster, { resource, uid }: Entry): ApiObject | undefined =>
  [...cluster.committed(resource).values()].find(({ metadata }) => metadata.uid === uid)

/** True if the object's spec names a Secret that does not exist. `home` is the namespace for an object without one. */
export const namesAbsentSecret = (cluster: LiveCluster, entry: Entry, home: string): boolean => {
  const object = storedAs(cluster, entry) as ScriptObject | undefined
  const isAbsentSecret = ({ kind, metadata }: ScriptObject): boolean =>
    kind === "Secret" && !cluster.committed("secrets").has(`${metadata.namespace}/${metadata.name}`)
  return object !== undefined && referencedBy(object, home).some(isAbsentSecret)
}

/** True if an error about the object says that another one does not exist. */
export const missesOtherObject = (errors: ReadonlyArray<string>, ref: ObjectRef): boolean =>
  linesAbout(errors, ref, true).some((line) => soughtIn(line, "").some(({ name }) => name !== ref.name))

export const removeFinalizers = async (cluster: LiveCluster, blocked: State): Promise<void> => {
  for (const entry of blocked) {
    const { blockedBy, resource } = entry
    const object = storedAs(cluster, entry)
    if (object === undefined) continue
    const { finalizers = [], name, namespace = "" } = object.metadata
    const patch = { metadata: { finalizers: finalizers.filter((finalizer) => !blockedBy.includes(finalizer)) } }
    let isDone = false
    void sendOwn(cluster, { verb: "patch", resource, namespace, name, patch }).then(() => (isDone = true))
    await cluster.clock.until(() => isDone)
  }
}
