/** The objects that the candidates of several controllers create. */
import { time } from "#model/composition/requests.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"
import { qosClassOf } from "#model/objects/pod/defaults.ts"

/** An object's uid is its name. */
export const metadataOf = (name: string, namespace: string): Pod["metadata"] =>
  ({ name, namespace, uid: name, generation: 1, creationTimestamp: time }) as Pod["metadata"]

export const referenceTo = ({ apiVersion, kind, metadata: { name, uid } }: ApiObject): OwnerReference => ({
  apiVersion,
  kind,
  name,
  uid,
  controller: true,
  blockOwnerDeletion: true
})

/** In a simulated run, the hash that the simulator's controllers give a template is in this field of it. */
export const givenHash = Symbol.for("plimsoll.templateHash")

const hashes = new WeakMap<PodTemplate, string>()

/** Stands for the controllers' hashes of a template. It is FNV-1a. */
export const hashOf = (template: PodTemplate): string => {
  const known: string | undefined = hashes.get(template) ?? Reflect.get(template, givenHash)
  if (known !== undefined) return known
  let sum = 0x811c9dc5
  for (const character of JSON.stringify(template)) sum = Math.imul(sum ^ character.codePointAt(0)!, 0x01000193)
  const hash = (sum >>> 0).toString(36)
  hashes.set(template, hash)
  return hash
}

const name_max = 253

export const replicaSetName = (deployment: string, hash: string): string =>
  `${deployment.slice(0, name_max - hash.length - 1)}-${hash}`

type Owner = ApiObject & { readonly spec: { readonly template: PodTemplate } }

/** Without a name the pod has a generateName, and is interchangeable with the other pods that are like it. */
export const podOf = (owner: Owner, labels: Readonly<Record<string, string>> = {}, name?: string): Pod => {
  const { metadata, spec } = owner.spec.template
  const generateName = `${owner.metadata.name}-`
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...metadata,
      ...metadataOf(name ?? generateName, owner.metadata.namespace!),
      ...(name === undefined && { generateName }),
      labels: { ...metadata.labels, ...labels },
      ownerReferences: [referenceTo(owner)]
    },
    spec,
    status: { phase: "Pending", qosClass: qosClassOf(spec) }
  } as Pod
}

/** The first name OWNER-NUMBER that is not taken. */
export const freeName = (owner: ApiObject, taken: ReadonlyArray<string>): string => {
  for (let number = 0; ; number++) {
    const name = `${owner.metadata.name}-${number}`
    if (!taken.includes(name)) return name
  }
}
