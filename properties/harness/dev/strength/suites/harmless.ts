/** The generic defects that can change neither a write nor its time, with model-written reasons. */
import type { Replaceable } from "#model/events/replaceable.ts"
import {
  type DefectType,
  type GenericDefect,
  handlerDefects
} from "#properties/harness/engine/bugs/generic-defects/defect.ts"

interface Harmless {
  readonly resources: ReadonlyArray<string>
  readonly types: ReadonlyArray<DefectType>
  readonly why: string
}

const harmless: Partial<Record<Replaceable, ReadonlyArray<Harmless>>> = {
  "endpointslice-controller": [
    { resources: ["nodes"], types: handlerDefects, why: "the handlers of Nodes enqueue no Service" }
  ],
  "serviceaccount-controller": [
    {
      resources: ["serviceaccounts"],
      types: ["ignores adds", "ignores updates", "sees only the new object"],
      why: "only the deletion of a ServiceAccount enqueues its namespace"
    }
  ]
}

export const reasonIfHarmless = (component: Replaceable, { resource = "", type }: GenericDefect): string | undefined =>
  harmless[component]?.find(({ resources, types }) => resources.includes(resource) && types.includes(type))?.why
