/** controller/custom/definition: what a user writes to define a controller. See docs/typescript-controllers.md. */
import type { Cache, Client, Key, Requests } from "#impl/controller/custom/requests.ts"
import { builtInKind, isDefinition, type OpenObject } from "#model/kinds/catalogue.ts"
import { asDefinition } from "#model/objects/custom-resource-definition.ts"

export interface ReconcileContext<Memory = undefined> {
  readonly cache: Cache
  readonly client: Client
  readonly memory: Memory
  /** The wall clock of the controller's machine, in ms since 1970. */
  readonly now_ms: () => number
}

export interface ReconcileResult {
  /** Reconciles the key again after the work queue's back-off, as after an error. */
  readonly requeue?: boolean
  /** Reconciles the key again after this time, if it is positive. It takes precedence over `requeue`. */
  readonly requeueAfter_ms?: number
}

export interface Controller<Memory = any> {
  /** A DNS label. The controller's process is NAME-controller/0. */
  readonly name: string
  /** The CustomResourceDefinitions, which the controller installs when it starts. */
  readonly definitions?: ReadonlyArray<object>
  /** The reconciled resource: "deployments" for a built-in one, "widgets.example.com" for a custom one. */
  readonly for: string
  /** A change to an object of these resources enqueues the owner that controls it. */
  readonly owns?: ReadonlyArray<string>
  /** By resource: the keys to enqueue when an object changes. It is called with the old and the new version. */
  readonly watches?: Readonly<Record<string, (object: OpenObject, cache: Cache) => ReadonlyArray<Key>>>
  /** The number of keys that are reconciled at once (default: 1). */
  readonly workers?: number
  /** Creates the in-memory state at each start of the process, so a crash loses that state. */
  readonly memory?: () => Memory
  readonly reconcile: (key: Key, context: ReconcileContext<Memory>) => Requests<ReconcileResult | void>
}

export const processOf = (name: string): string => `${name}-controller/0`

/** The resources in the controller's cache. */
export const watchedBy = ({ for: reconciled, owns = [], watches = {} }: Controller): ReadonlyArray<string> =>
  [...new Set([reconciled, ...owns, ...Object.keys(watches)])]

export interface Names {
  readonly group: string
  readonly kind: string
  readonly namespaced: boolean
}

/** Undefined if the resource is neither built in nor among the definitions. */
export const namesOf = (resource: string, definitions: ReadonlyArray<object>): Names | undefined => {
  const spec = definitions.map(asDefinition).find(({ metadata }) => metadata.name === resource)?.spec
  return spec === undefined ? builtInKind(resource)
    : { group: spec.group, kind: spec.names.kind, namespaced: spec.scope === "Namespaced" }
}

export const unknownResource = (resource: string): string => `"${resource}" is neither a built-in resource, such as `
  + '"configmaps", nor the name of one of the definitions, such as "widgets.example.com"'

const isComplete = (given: object): boolean => {
  const { metadata, spec } = asDefinition(given ?? {})
  return isDefinition(given ?? {}) && typeof metadata?.name === "string" && typeof spec?.names?.kind === "string"
}

const mistakeIn = (controller: Controller): string | undefined => {
  const { definitions = [], memory, name, owns = [], reconcile, watches = {}, workers = 1 } = controller
  if (typeof name !== "string" || !/^[a-z]([a-z0-9-]{0,50}[a-z0-9])?$/.test(name)) {
    return '"name" must be at most 52 lower-case letters, digits and hyphens'
  }
  if (Object.prototype.toString.call(reconcile) !== "[object GeneratorFunction]") {
    return '"reconcile" must be a generator function, as in *reconcile(key, { cache, client }) { … }'
  }
  if (!Array.isArray(definitions) || !definitions.every(isComplete)) {
    return '"definitions" must be an array of CustomResourceDefinitions of apiextensions.k8s.io/v1, with their names'
  }
  if (!Array.isArray(owns)) return '"owns" must be an array of resources'
  if (!Object.values(watches).every((one) => typeof one === "function")) return '"watches" must have functions'
  if (memory !== undefined && typeof memory !== "function") return '"memory" must be a function'
  if (!Number.isInteger(workers) || workers < 1) return `"workers" must be a whole number from 1, found ${workers}`
  const unknown = watchedBy(controller).filter((resource) => namesOf(resource, definitions) === undefined)
  return unknown.length === 0 ? undefined : unknownResource(unknown[0]!)
}

/** Returns the controller. Throws a TypeError if it is invalid. */
export const defineController = <Memory = undefined>(controller: Controller<Memory>): Controller<Memory> => {
  const mistake = mistakeIn(controller)
  if (mistake !== undefined) throw new TypeError(`the controller ${controller.name}: ${mistake}`)
  return controller
}
