/**
 * Records what the callbacks of a declared property read. A callback gets its objects through proxies, which report
 * each field and return the same values. An object has one proxy, so two objects compare as they do without one.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { Running } from "#properties/framework/history/containers.ts"
import type { Context } from "#properties/framework/property/declaration.ts"
import type { Property } from "#properties/framework/property/kinds.ts"

/** A place in an API object or an event. */
export interface Place {
  readonly root: object
  /** The kind, and the path without indexes: "Pod status.conditions[].type". */
  readonly name: string
  /** The keys and indexes from the root. */
  readonly path: ReadonlyArray<string | number>
}

export interface Observer {
  /** A callback begins to evaluate the premise for one subject. Returns false if this case is not to be observed. */
  readonly begin: (subject: object) => boolean
  /** `value` is what the callback found at that place. */
  readonly read: (place: Place, value: unknown) => void
  /** A callback has asked whether a field exists. The place ends in "*" if it has listed all fields of an object. */
  readonly probed?: (place: Place, value: unknown) => void
  /** A callback has looked objects up, as with "pods.by(owner)", and has found this many. */
  readonly lookedUp: (query: string, count: number) => void
  /** A callback has looked one object up by its key or its uid, and has found none. */
  readonly missed?: (resource: string, keyOrUid: string) => void
  /**
   * A callback has found a running container of this pod. An observer that has this function also sees reads through
   * `history`, and those of earlier versions.
   */
  readonly foundRunning?: (uid: string) => void
  /** The value that a callback gets in place of an absent field. */
  readonly inPlaceOf?: (place: Place) => unknown
  /** True for an object that a callback's look-ups must not find. */
  readonly hides?: (object: ApiObject) => boolean
  readonly premise: (isMet: boolean) => void
}

type Callback = (subject: object, context: Context) => unknown

/** The callbacks that decide a case, whatever the kind of the declaration. */
export interface Callbacks {
  readonly each: string | ReadonlyArray<string>
  readonly while?: Callback | undefined
  readonly check?: Callback | undefined
  readonly detail?: Callback | undefined
}

interface Declared {
  readonly callbacks: Callbacks
  /** Declares the property again with other callbacks. */
  readonly withCallbacks: (callbacks: Callbacks) => Property
}

/** The key is the monitor's constructor, because that stays the same in a copy of the property. */
const declarations = new WeakMap<Property["make"], Declared>()

/** Returns the declared property, which can then be observed. */
export const observable = <Declaration extends object, P extends Property>(
  declare: (declaration: Declaration) => P,
  declaration: Declaration
): P => {
  const property = declare(declaration)
  declarations.set(property.make, {
    callbacks: declaration as unknown as Callbacks,
    withCallbacks: (callbacks) => declare({ ...declaration, ...callbacks })
  })
  return property
}

/** Undefined for a hand-written monitor. */
export const callbacksOf = ({ make }: Property): Callbacks | undefined => declarations.get(make)?.callbacks

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

export const isApiObject = (value: unknown): value is ApiObject =>
  isObject(value) && "kind" in value && "metadata" in value

const childOf = ({ name, path, root }: Place, key: string | number): Place => {
  const separator = path.length === 0 ? " " : "."
  return { root, name: typeof key === "number" ? `${name}[]` : name + separator + key, path: [...path, key] }
}

/** ASSUMED: a callback that lists so few containers has found all of them. */
const fewContainers = 4

/** Creates the proxies for one observer. */
export class Proxies {
  readonly #observer: Observer
  readonly #roots = new WeakMap<object, object>()
  readonly #stores = new WeakMap<object, object>()

  constructor(observer: Observer) {
    this.#observer = observer
  }

  /** The proxy of an API object or an event. */
  ofRoot(root: object): object {
    if (!this.#roots.has(root)) {
      const name = isApiObject(root) ? root.kind : String(Reflect.get(root, "type"))
      this.#roots.set(root, this.#ofValue(root, { root, name, path: [] }) as object)
    }
    return this.#roots.get(root)!
  }

  ofContext(context: Context): Context {
    // A copy would read every field, and a property that reads `previous` has another meaning.
    return new Proxy(context, {
      get: (_, name) => {
        const value: unknown = Reflect.get(context, name)
        if (name === "now") return this.#ofStore(value as object)
        if (name === "history" && this.#seesPast) return this.#ofHistory(value as object)
        return name === "previous" && isObject(value) ? this.ofRoot(value) : value
      }
    })
  }

  get #seesPast(): boolean {
    return this.#observer.foundRunning !== undefined
  }

  #ofHistory(history: object): object {
    const get = (_: object, name: string | symbol): unknown => {
      const value: unknown = Reflect.get(history, name)
      if (name === "now") return this.#ofStore(value as object)
      if (name === "containers") return this.#ofContainers(value as object)
      if (typeof value !== "function") return value
      return (...parameters: ReadonlyArray<unknown>): unknown => {
        const result: unknown = value.apply(history, parameters)
        if (name === "at") return this.#ofStore(result as object)
        return name === "view" ? this.#ofView(result as object, String(parameters[1])) : result
      }
    }
    return new Proxy({}, { get })
  }

  /** A callback passes over all containers by their uids. It has found the one of which it reads more. */
  #ofContainers(containers: object): object {
    const found = ({ uid }: Running): void => this.#observer.foundRunning!(uid)
    const watched = (running: Running): Running =>
      new Proxy(running, {
        get: (_, key) => {
          if (key !== "uid") found(running)
          return Reflect.get(running, key)
        }
      })
    const get = (_: object, name: string | symbol): unknown => {
      const method: unknown = Reflect.get(containers, name)
      if (typeof method !== "function") return method
      return (...parameters: ReadonlyArray<unknown>): ReadonlyArray<Running> => {
        const all: ReadonlyArray<Running> = method.apply(containers, parameters)
        for (const running of name === "all" && all.length > fewContainers ? [] : all) found(running)
        return all.map(watched)
      }
    }
    return new Proxy({}, { get })
  }

  /** The result of a look-up: an object, a version of one, or a list of either. */
  #ofResult(result: unknown): unknown {
    const isHidden = (value: unknown): boolean => isApiObject(value) && this.#observer.hides?.(value) === true
    if (isApiObject(result)) return isHidden(result) ? undefined : this.ofRoot(result)
    if (Array.isArray(result)) return result.filter((item) => !isHidden(item)).map((item) => this.#ofResult(item))
    if (!this.#seesPast || !isObject(result)) return result
    if (result instanceof Iterator) return result.map((item) => this.#ofResult(item))
    return "object" in result ? { ...result, object: this.#ofResult(result.object) } : result
  }

  #ofValue(value: unknown, place: Place): unknown {
    if (!isObject(value)) return value
    if (Array.isArray(value))
      return Object.freeze(value.map((item, index) => this.#ofValue(item, childOf(place, index))))
    const children = new Map<string, { readonly place: Place; readonly proxy: unknown }>()
    const probe = (key: string | symbol): void => {
      if (typeof key === "string") this.#observer.probed?.(childOf(place, key), Reflect.get(value, key))
    }
    // The target is not the value, because a proxy of a frozen object must return that object's own children.
    return new Proxy(
      { [Symbol.for("nodejs.util.inspect.custom")]: () => value },
      {
        has: (_, key) => {
          probe(key)
          return key in value
        },
        ownKeys: () => {
          probe("*")
          return Object.keys(value)
        },
        getOwnPropertyDescriptor: (_, key) => {
          probe(key)
          const descriptor = Reflect.getOwnPropertyDescriptor(value, key)
          return descriptor && { ...descriptor, configurable: true }
        },
        set: () => false,
        deleteProperty: () => false,
        get: (_, key) => {
          const found: unknown = Reflect.get(value, key)
          if (typeof key === "symbol" || typeof found === "function" || key === "toJSON") return found
          let child = children.get(key)
          if (child === undefined) {
            const below = childOf(place, key)
            child = { place: below, proxy: this.#ofValue(found, below) }
            children.set(key, child)
          }
          this.#observer.read(child.place, found)
          return found === undefined ? this.#observer.inPlaceOf?.(child.place) : child.proxy
        }
      }
    )
  }

  #ofStore(store: object): object {
    if (!this.#stores.has(store)) {
      const get = (_: object, resource: string | symbol): unknown => {
        const view: unknown = Reflect.get(store, resource)
        return typeof resource === "string" && isObject(view) ? this.#ofView(view, resource) : view
      }
      this.#stores.set(store, new Proxy(store, { get }))
    }
    return this.#stores.get(store)!
  }

  #ofView(view: object, resource: string): object {
    const get = (_: object, name: string | symbol): unknown => {
      const method: unknown = Reflect.get(view, name)
      if (typeof method !== "function") return method
      return (...parameters: ReadonlyArray<unknown>): unknown => {
        const result: unknown = method.apply(view, parameters)
        const count = Array.isArray(result) ? result.length : Number(result !== undefined)
        this.#observer.lookedUp(`${resource}.${String(name)}()`, count)
        if (result === undefined && (name === "named" || name === "get")) {
          this.#observer.missed?.(resource, String(parameters[0]))
        }
        return this.#ofResult(result)
      }
    }
    return new Proxy(view, { get })
  }
}

const withProxies = new WeakSet<Property["make"]>()

/** True for a result of `observed`. */
export const getsProxies = ({ make }: Property): boolean => withProxies.has(make)

/** The same property, which reports to the observer what it reads. A hand-written monitor stays as it is. */
export const observed = (property: Property, observer: Observer): Property => {
  const declared = declarations.get(property.make)
  if (declared === undefined) return property
  const { check, each, while: premise } = declared.callbacks
  const proxies = new Proxies(observer)
  let isObserved = false
  const call = (callback: Callback, subject: object, context: Context): unknown =>
    isObserved ? callback(proxies.ofRoot(subject), proxies.ofContext(context)) : callback(subject, context)
  const observedPremise: Callback = (subject, context) => {
    isObserved = observer.begin(subject)
    const isMet = premise === undefined || Boolean(call(premise, subject, context))
    if (isObserved) observer.premise(isMet)
    return isMet
  }
  const observedCheck = check && { check: (subject: object, context: Context) => call(check, subject, context) }
  const { make } = declared.withCallbacks({ each, while: observedPremise, ...observedCheck })
  declarations.set(make, declared)
  withProxies.add(make)
  return { ...property, make } as Property
}
