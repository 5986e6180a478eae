/** Chooses the next operation of a life-cycle run from the objects that exist. All numbers are ASSUMED. */
import type * as fc from "fast-check"
import type { Operation } from "#model/events/operations.ts"
import { equal } from "#model/objects/equality.ts"
import type { Profile } from "#harness/generate/directed/profiles.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { missingTargetShare, type Targets } from "#harness/generate/directed/targets.ts"
import { createdBy, type Subject, subjectOf } from "#harness/generate/directed/subjects.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import { undoOf } from "#harness/generate/directed/undo.ts"
import { isDeletable, manner, patchOf } from "#harness/generate/operations/any-object.ts"
import type { OperationBody, Scene } from "#harness/generate/operations/operation-kind.ts"
import { operationKinds } from "#harness/generate/operations/table.ts"

type Type = Operation["type"]

const attempts_max = 12
const usualReplicas_max = 3
const candidates = 2

/** The fields of an operation that have one of a few values, each with its path. */
const choicesIn = (value: unknown, path: string): ReadonlyArray<string> => {
  if (typeof value === "number" && value > 10) return []
  if (typeof value !== "object" || value === null) return [`${path} ${String(value)}`]
  return Object.entries(value).flatMap(([field, part]) =>
    /^(name|node|args|steps)$/.test(field) ? [] : choicesIn(part, `${path}.${field}`)
  )
}

/** Operations on such a workload test little, so a run rarely begins with one, and soon corrects it. */
const leavesNoPodRunning = (body: OperationBody): boolean =>
  /"missing\/|"imagePullPolicy":"Never"|"(replicas|parallelism)":0|"(paused|suspend)":true/.test(JSON.stringify(body))

export class NextOperation {
  readonly #random: Random
  readonly #profile: Profile
  readonly #scene: Scene
  readonly #targets: Targets
  readonly #tried: Tried
  readonly #types: ReadonlyArray<Type>
  readonly #arbitraries = new Map<Type, fc.Arbitrary<OperationBody>>()
  readonly #earlier: Array<OperationBody> = []

  constructor(random: Random, profile: Profile, scene: Scene, targets: Targets, tried: Tried) {
    this.#tried = tried
    this.#random = random
    this.#profile = profile
    this.#scene = scene
    this.#targets = targets
    this.#types = enabledTypes(scene)
  }

  /** An operation of this type, on existing objects if there are any. */
  ofType(type: Type): OperationBody {
    const working = (): OperationBody | undefined => {
      const body = this.#generate(type)
      return leavesNoPodRunning(body) && this.#random.chance(0.85) ? undefined : this.#targets.aim(body)
    }
    return this.#first(working) ?? this.#generate(type)
  }

  any(focus?: Subject): OperationBody | undefined {
    return this.#first(() => this.#candidate(focus))
  }

  /** Undoes the latest change of its type to an object, if that change has left no pod running. */
  correction(): OperationBody | undefined {
    const index = this.#earlier.findLastIndex((body) => !(body.type in createdBy) && leavesNoPodRunning(body))
    const body = this.#earlier[index]
    if (body === undefined || this.#earlier.slice(index + 1).some(({ type }) => type === body.type)) return undefined
    return this.#first(() => this.#undo(index))
  }

  undoOfLast(): OperationBody | undefined {
    const undo = this.#undo(this.#earlier.length - 1)
    if (undo !== undefined) this.#earlier.push(undo)
    return undo
  }

  /** Undefined if no generated run deletes such an object. */
  deletion({ name, namespace, resource }: Subject): OperationBody | undefined {
    if (resource === "nodes") return this.#ifEnabled("node.recreate")
    if (!isDeletable(resource) && resource !== "services") return undefined
    return { type: "any.delete", resource, namespace, name, ...this.#random.sample(manner(resource)) }
  }

  /** Changes a label that selectors read: the subject's own, or that of a pod. */
  relabelling(subject: Subject): OperationBody | undefined {
    return this.#ifEnabled(subject.resource === "nodes" ? "node.label" : "pod.update", subject)
  }

  #ifEnabled(type: Type, focus?: Subject): OperationBody | undefined {
    return this.#types.includes(type) ? this.#targets.aim(this.#generate(type), focus) : undefined
  }

  /** Creates a deleted object again under its name, with the same spec or another. */
  recreation({ name, resource }: Subject): OperationBody | undefined {
    const creation = this.#earlier.findLast((body) => {
      const created = subjectOf(body as Operation)
      return body.type in createdBy && created?.resource === resource && created.name === name
    })
    if (creation === undefined || creation.type === "autoscaler.create" || this.#random.chance(0.5)) return creation
    return this.#targets.aim({ ...this.#generate(creation.type), name } as OperationBody)
  }

  #first(candidate: () => OperationBody | undefined): OperationBody | undefined {
    for (let attempt = 0; attempt < attempts_max; attempt++) {
      const body = candidate()
      if (body === undefined) continue
      for (const choice of choicesIn(body, body.type)) this.#tried.add(choice)
      this.#earlier.push(body)
      return body
    }
    return undefined
  }

  #candidate(focus?: Subject): OperationBody | undefined {
    const random = this.#random
    if (random.chance(0.08)) return this.#undo(this.#earlier.length - 1 - random.below(4))
    const type = random.weighted(this.#types, (candidate) => this.#weightOf(candidate))
    if (type === "any.delete" || type === "any.patch") return this.#onAnyObject(type, focus)
    if (type === "manifest.remove")
      return this.#undo(this.#earlier.findLastIndex((body) => body.type === "manifest.write"))
    const body = this.#generate(type)
    // A pod whose image is never pulled does not get far in its life.
    if (type in createdBy && leavesNoPodRunning(body) && random.chance(0.5)) return undefined
    if (body.type === "api.session" && this.#earlier.some((other) => "topic" in other && other.topic === body.topic)) {
      return undefined
    }
    return random.chance(missingTargetShare) ? body : this.#targets.aim(body, focus)
  }

  #undo(index: number): OperationBody | undefined {
    const body = this.#earlier[index]
    const undo = body && undoOf(body, this.#earlier.slice(0, index))
    if (undo === undefined || this.#earlier.slice(index).some((later) => equal(later, undo))) return undefined
    if (undo.type === "any.delete") {
      const exists = this.#targets.all(undo.resource).some(({ name }) => name === undo.name)
      return exists ? { ...undo, ...this.#random.sample(manner(undo.resource)) } : undefined
    }
    return this.#targets.isEffective(undo) ? undo : undefined
  }

  /** A creation is likely while there is no such object, so that a run has few objects and changes them often. */
  #weightOf(type: Type): number {
    const isOwn = this.#profile.own.test(type)
    const uses = this.#earlier.filter((body) => body.type === type).length
    const weight =
      Math.sqrt(operationKinds[type].weight / (1 + uses)) *
      (isOwn || type === "any.delete" || type === "api.session" ? 1 : 0.17)
    // A deleted Node takes the pods of the run with it.
    if (/^nodes?\.(delete|recreate)$/.test(type)) return 0.3 * weight
    if (/\.(delete|replace|recreate|remove)$/.test(type)) return weight * 0.7
    const resource = createdBy[type]
    if (resource === undefined) return weight
    const count = this.#targets.all(resource).length
    if (count === 0) return 4 * weight
    return /pods|serviceaccounts/.test(resource) ? weight : weight / (2 * count)
  }

  #onAnyObject(type: "any.delete" | "any.patch", focus?: Subject): OperationBody | undefined {
    const { resources } = this.#profile
    const resource =
      focus !== undefined && resources.includes(focus.resource) ? focus.resource : this.#random.pick(resources)
    const target = this.#targets.choose(this.#targets.all(resource), focus)
    if (target === undefined) return undefined
    const { name, namespace } = target
    if (type === "any.patch") return { type, resource, namespace, name, patch: this.#random.sample(patchOf(resource)) }
    return resource === "nodes" ? undefined : this.deletion(target)
  }

  /** Pods are most of a run's cost, so a workload rarely has many. */
  #generate(type: Type): OperationBody {
    if (!this.#arbitraries.has(type)) this.#arbitraries.set(type, operationKinds[type].generate(this.#scene))
    const arbitrary = this.#arbitraries.get(type)!
    const body = this.#tried.newest(this.#random.samples(arbitrary, candidates), (one) => choicesIn(one, type))
    if (this.#random.chance(0.1)) return body
    const fewer = (replicas: number): number => (replicas <= usualReplicas_max ? replicas : 1 + (replicas % 2))
    if ("replicas" in body) return { ...body, replicas: fewer(body.replicas) }
    if (body.type !== "statefulSet.create") return body
    return { ...body, spec: { ...body.spec, replicas: fewer(Number(body.spec["replicas"])) } }
  }
}

export const enabledTypes = ({ on }: Pick<Scene, "on">): ReadonlyArray<Type> =>
  (Object.keys(operationKinds) as ReadonlyArray<Type>).filter((type) => {
    const { needs } = operationKinds[type]
    return on.has(`operation:${type}`) && (needs === undefined || on.has(needs))
  })
