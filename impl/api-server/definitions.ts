/**
 * The controllers of CustomResourceDefinitions, which run in every API server. They establish a definition whose names
 * are free, and delete the objects of a terminating one before they remove its finalizer.
 *
 * Source: apiextensions-apiserver pkg/controller/{status,establish,finalizer}, v1.36.
 * Deviates: One write accepts the names of a CustomResourceDefinition and establishes it, and it accepts all names or
 * none. The decision uses a consistent list instead of a cache. (row definition-delay)
 */
import { Effect } from "effect"
import { revisionOf } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { remove } from "#impl/api-server/removals.ts"
import { type ApiFailed, notFound } from "#impl/api-server/status.ts"
import { change } from "#impl/api-server/writes.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { definitionRetry_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { withCondition } from "#model/objects/conditions.ts"
import {
  asDefinition, cleanupFinalizer, type Definition, isEstablished
} from "#model/objects/custom-resource-definition.ts"
import { equal } from "#model/objects/equality.ts"
import { timeOf } from "#model/objects/time.ts"

type Names = Definition["spec"]["names"]

/** The reason and message for a name that another definition of the group has accepted. */
const conflictOf = ({ metadata, spec }: Definition, all: ReadonlyArray<Definition>): ReadonlyArray<string> => {
  const taken = all.filter((other) => other.spec.group === spec.group && other.metadata.uid !== metadata.uid)
    .map(({ status }): Partial<Names> => status?.acceptedNames ?? {})
  const resources = taken.flatMap(({ plural, shortNames = [], singular }) => [plural, singular, ...shortNames])
  const kinds = taken.flatMap(({ kind, listKind }) => [kind, listKind])
  const { kind, listKind, plural, shortNames = [], singular } = spec.names
  const claims = [["Plural", [plural], resources], ["Singular", [singular], resources],
    ["ShortNames", shortNames, resources], ["Kind", [kind], kinds], ["ListKind", [listKind], kinds]] as const
  return claims.flatMap(([field, names, used]) => names.filter((name) => used.includes(name))
    .map((name) => [`${field}Conflict`, `"${name}" is already in use`])).at(-1) ?? []
}

/** The status with the verdict on the names. An established definition stays established. */
export const namedStatus = (
  definition: Definition, all: ReadonlyArray<Definition>, now_ms: number
): Definition["status"] => {
  const { spec, status } = definition
  const [conflict, detail] = conflictOf(definition, all)
  const isAccepted = conflict === undefined
  const condition = (type: string, reason: string, message: string) =>
    ({ type, status: isAccepted ? "True" : "False", reason, message, lastTransitionTime: timeOf(now_ms) })
  const named = withCondition(status?.conditions ?? [],
    condition("NamesAccepted", conflict ?? "NoConflicts", detail ?? "no conflicts found"))
  const conditions = isEstablished(definition) ? named : withCondition(named, isAccepted
    ? condition("Established", "InitialNamesAccepted", "the initial names have been accepted")
    : condition("Established", "NotAccepted", "not all names are accepted"))
  return { ...status, conditions, ...isAccepted && { acceptedNames: spec.names } }
}

const isTerminating = ({ metadata }: Definition): boolean => metadata.deletionTimestamp !== undefined
const needsCleanup = (one: Definition): boolean =>
  isTerminating(one) && one.metadata.finalizers?.includes(cleanupFinalizer) === true

export class DefinitionControllers {
  readonly #context: ServerContext
  #isRunning = false
  #isDue = false

  constructor(context: ServerContext) {
    this.#context = context
  }

  /** Call when a definition or a custom object has changed in the watch cache. */
  wake(): void {
    const { cachers, process } = this.#context
    const cached = cachers[definitions].cache.list({ index: undefined, matches: () => true }).map(asDefinition)
    if (!cached.some(needsCleanup) && this.#nextNaming(cached) === undefined) return
    this.#isDue = true
    if (this.#isRunning) return
    this.#isRunning = true
    process.fork(Effect.gen({ self: this }, function*() {
      while (this.#isDue) {
        this.#isDue = false
        const result = yield* Effect.result(this.#sync())
        if (result._tag === "Success") continue
        this.#isDue = true
        // A conflict means that another server was first.
        if (![404, 409].includes(result.failure.status.code)) yield* Effect.sleep(definitionRetry_ms)
      }
      this.#isRunning = false
    }))
  }

  get #deadline_ms(): number {
    return this.#context.process.monotonic_ms() + requestTimeout_ms
  }

  /** All servers take the definitions in the same order, so that they give a contested name to the same one. */
  #nextNaming(all: ReadonlyArray<Definition>): Definition | undefined {
    for (const one of all) {
      const status = isTerminating(one) ? one.status : namedStatus(one, all, this.#context.process.wall_ms())
      if (!equal(status, one.status)) return { ...one, status: status! }
    }
    return undefined
  }

  #sync(): Effect.Effect<void, ApiFailed> {
    return Effect.gen({ self: this }, function*() {
      const listed = yield* this.#context.storage.list(definitions, this.#deadline_ms)
      const all = listed.toSorted((a, b) => revisionOf(a) - revisionOf(b)).map(asDefinition)
      const named = this.#nextNaming(all)
      if (named === undefined) return yield* Effect.forEach(all.filter(needsCleanup), (one) => this.#cleanUp(one))
      this.#isDue = true
      return yield* this.#write(named, "status")
    }).pipe(Effect.asVoid)
  }

  /** Objects with finalizers hold the definition. Their removal wakes the controllers again. */
  #cleanUp(definition: Definition): Effect.Effect<unknown, ApiFailed> {
    return Effect.gen({ self: this }, function*() {
      const { catalogue, storage } = this.#context
      const { finalizers = [], name, uid } = definition.metadata
      const resource = name as Resource
      catalogue.register(definition)
      yield* this.#context.cachers[resource].waitUntil(revisionOf(definition as unknown as ApiObject))
      const objects = yield* storage.list(resource, this.#deadline_ms)
      if (objects.length === 0) {
        const metadata = { ...definition.metadata, finalizers: finalizers.filter((one) => one !== cleanupFinalizer) }
        return yield* this.#write({ ...definition, metadata }, undefined)
      }
      // The listed objects may belong to a new definition of the same name.
      if ((yield* storage.get(definitions, "", name, this.#deadline_ms)).metadata.uid !== uid) return undefined
      return yield* Effect.forEach(objects.filter(({ metadata }) => metadata.deletionTimestamp === undefined),
        ({ metadata: own }) => remove(this.#context, { verb: "delete", resource, namespace: own.namespace ?? "",
          name: own.name, preconditions: { uid: own.uid } }, this.#deadline_ms))
    })
  }

  /** Conditional on the definition's resourceVersion. */
  #write(definition: Definition, part: "status" | undefined): Effect.Effect<unknown, ApiFailed> {
    const { name } = definition.metadata
    return change(this.#context,
      { resource: definitions, namespace: "", name, part, dryRun: false, deadline_ms: this.#deadline_ms },
      (existing) => existing === undefined ? notFound(definitions, name) : definition as unknown as ApiObject)
  }
}
