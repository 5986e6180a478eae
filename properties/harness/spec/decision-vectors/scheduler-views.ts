/** The small clusters of the scheduler's rule vectors, as views of its decision chart. */
import type { ApiObject } from "#model/kinds.ts"
import { defaultPod } from "#model/objects/pod/defaults.ts"
import { schedulerRules } from "#harness/spec/rule-vectors/scheduler.ts"
import type { Json, JsonObject } from "#harness/spec/shape.ts"

export interface NamedView {
  readonly name: string
  readonly view: JsonObject
}

type Input = Readonly<Record<string, ReadonlyArray<ApiObject> | undefined>>

const storageOf = (input: Input): Json => {
  const lists = ["persistentVolumeClaims", "persistentVolumes", "storageClasses", "csiNodes"]
  const versions = lists.flatMap((list) =>
    (input[list] ?? []).map((object) => {
      const { name, namespace } = object.metadata
      return [[list.toLowerCase(), namespace, name].filter(Boolean).join("/"), [object]]
    })
  )
  return { versions: Object.fromEntries(versions) as Json, attachmentsOn: {} }
}

/** A scheduler may rely on the defaults of the API server. */
const defaulted = (pod: Json): Json => JSON.parse(JSON.stringify(defaultPod(pod as never))) as Json

export const schedulerViews = (): ReadonlyArray<NamedView> =>
  schedulerRules().flatMap(({ cases, rule }) =>
    cases.map(({ input, name }) => {
      const { nodes, pod: given, pods: others } = input as JsonObject
      const pod = defaulted(given!)
      const pods = (others as ReadonlyArray<Json>).map(defaulted)
      const storage = storageOf(input as Input)
      const view = { pod, cluster: { nodes, pods }, unconfirmed: [], nominatedTo: {}, storage, budgets: [] }
      return { name: `${rule}: ${name}`, view: view as JsonObject }
    })
  )
