/**
 * ephemeral-volume: gives each generic ephemeral volume of a pod a claim that the pod owns.
 *
 * States: idle, terminating, live (initial: idle). A claim's lifecycle is in persistent-volume.ts.
 * Time:   none.
 * Errors: a failed creation is retried. An existing claim of the same name is never changed.
 * Source: kubernetes.io, "Ephemeral Volumes".
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Specification, Work } from "#model/specification.ts"

type Template = Schemas["io.k8s.api.core.v1.PersistentVolumeClaimTemplate"]

/** The templates of the pod's ephemeral volumes, by the name of the claim. */
export const templatesOf = ({ metadata, spec }: Pod): ReadonlyMap<string, Template> => {
  const templates = new Map<string, Template>()
  for (const { ephemeral, name } of spec.volumes ?? []) {
    if (ephemeral?.volumeClaimTemplate) templates.set(`${metadata.name}-${name}`, ephemeral.volumeClaimTemplate)
  }
  return templates
}

/** The first field in which a new claim contradicts its pod. Admission may add fields, such as the default class. */
export const wrongField = (pod: Pod, claim: PersistentVolumeClaim): string | undefined => {
  const template = templatesOf(pod).get(claim.metadata.name)
  if (template === undefined) return "metadata.name"
  const owner = controllerOf(claim)
  if (owner?.uid !== pod.metadata.uid || owner.blockOwnerDeletion !== true) return "metadata.ownerReferences"
  for (const part of ["labels", "annotations"] as const) {
    const wanted = Object.entries(template.metadata?.[part] ?? {})
    if (wanted.some(([key, value]) => claim.metadata[part]?.[key] !== value)) return `metadata.${part}`
  }
  const fields = ["accessModes", "resources", "storageClassName", "volumeMode"] as const
  const wrong = fields.find((field) => field in template.spec && !equal(template.spec[field], claim.spec[field]))
  return wrong && `spec.${wrong}`
}

export interface View {
  readonly pod: Pod
  readonly claims: ReadonlyArray<string>
}
export interface Write {
  readonly type: "claim.created"
  readonly claim: PersistentVolumeClaim
}

export const missingClaims = ({ claims, pod }: View): ReadonlyArray<string> =>
  [...templatesOf(pod).keys()].filter((name) => !claims.includes(name))

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const [name] = hasDeletionTimestamp(view.pod) ? [] : missingClaims(view)
  return name === undefined
    ? []
    : [{ name: "creation", write: "claim.created", detail: `the claim ${name} does not exist` }]
}

const chart = decisionChart<View, Write>({
  view: {
    pod: "The pod.",
    claims: "The names of its ephemeral volumes' claims that the cache has, whatever their owner."
  },
  writes: { "claim.created": "Creates the PersistentVolumeClaim event.claim in the pod's namespace." },
  work: { creation: "The state is live, and a claim is missing." },
  terms: {
    missing: "The claim of an ephemeral volume is named POD-VOLUME. It is missing unless context.claims has it."
  },
  states: {
    terminating: {
      when: { requires: "the pod has a deletionTimestamp", holds: ({ pod }) => hasDeletionTimestamp(pod) },
      description: "The pod needs no more claims. The sync writes nothing."
    },
    live: {
      description: "The sync creates the missing claims.",
      allows: {
        "claim.created": {
          createsMissingClaim: {
            isMissing: {
              requires: "event.claim has the name of a missing claim",
              holds: (view, { claim }) => missingClaims(view).includes(claim.metadata.name)
            },
            followsTemplate: {
              requires: `event.claim has the pod as its controller, with blockOwnerDeletion, and has the labels,
                annotations, accessModes, resources, storageClassName and volumeMode that its volumeClaimTemplate
                gives`,
              holds: ({ pod }, { claim }) => [undefined, "metadata.name"].includes(wrongField(pod, claim))
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
