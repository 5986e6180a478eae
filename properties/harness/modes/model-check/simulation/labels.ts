/**
 * Names for objects that are the same in a path and in its replay, although generated names and uids differ. The
 * dependents of workloads have the labels of a `steer` step. Any other object is numbered within its kind.
 */
import type { Stored } from "#model/composition/requests.ts"
import { controllerOf } from "#model/controller.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ObjectLabels } from "#harness/run/script/object-labels.ts"
import type { LabelledCommit } from "#harness/model-check/explore/composition/path.ts"

const workloadKinds = ["DaemonSet", "Deployment", "Job", "StatefulSet"]

const isDependent = (object: Stored): boolean =>
  (object.kind === "Pod" || object.kind === "ReplicaSet") &&
  [...workloadKinds, "ReplicaSet"].includes(controllerOf(object)?.kind ?? "")

export class OwnLabels {
  readonly #created = new Map<string, number>()

  /** Labels a new object. Undefined for the dependent of a workload. */
  add(object: Stored): string | undefined {
    const { kind, metadata } = object
    if (isDependent(object)) return undefined
    if (workloadKinds.includes(kind)) return metadata.name
    if (kind === "Node" || kind === "Machine") return `${kind} ${metadata.name}`
    const number = (this.#created.get(kind) ?? 0) + 1
    this.#created.set(kind, number)
    return `${kind}#${number}`
  }
}

/** Follows the commits of a path. */
export class PathLabels {
  readonly #own = new OwnLabels()
  readonly #dependents = new ObjectLabels()
  /** By kind and name: the label of the latest such object. */
  readonly #labels = new Map<string, string>()

  constructor(objects: ReadonlyArray<Stored>) {
    for (const after of objects) this.relabelled({ before: undefined, after, label: after.metadata.name })
  }

  of(object: Stored): string | undefined {
    return this.#labels.get(`${object.kind} ${keyOf(object)}`)
  }

  /** A commit's own label identifies an anonymous object, and is otherwise its name. */
  relabelled(commit: LabelledCommit): LabelledCommit {
    const object = (commit.before ?? commit.after)!
    const alias = { ...object, metadata: { ...object.metadata, name: commit.label } } as Stored
    if (commit.before !== undefined) return { ...commit, label: this.of(alias) ?? commit.label }
    const label = this.#own.add(object) ?? this.#dependents.add(this.#ownerOf(object as Pod), object as Pod)
    for (const named of [object, alias]) this.#labels.set(`${named.kind} ${keyOf(named)}`, label)
    return { ...commit, label }
  }

  #ownerOf(dependent: Pod): string {
    const { kind, name } = controllerOf(dependent)!
    return this.of({ kind, metadata: { name, namespace: dependent.metadata.namespace } } as Stored) ?? name
  }
}
