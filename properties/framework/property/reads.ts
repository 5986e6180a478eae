/** Notes what the callbacks of a user's property read through their context, and names what an event changes. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { indexes, keyInResource } from "#properties/framework/history/store.ts"

/** Something that a callback can read and an event can change, such as "nodes", "nodes named a1" or "time". */
export type Topic = string

export const time: Topic = "time"
const anyEvent: Topic = "any event"

/** The parts of the history that change only at the events to which they subscribe. */
const subscribedParts = ["containers", "faults", "holders", "informers", "processes"] as const
/** The look-ups whose only argument is a uid. */
const byUid: ReadonlySet<string> = new Set(["first", "get", "known", "versions"])
/** These describe the event, and not the state that follows it. */
const aboutEvent: ReadonlySet<string | symbol> = new Set(["actor", "line", "previous"])

const topicOfLookUp = (resource: string, method: string, [first, second]: ReadonlyArray<unknown>): Topic => {
  if (method === "named") return `${resource} named ${first}`
  if (method === "by") return `${resource} ${first} ${second}`
  return byUid.has(method) ? `${resource} uid ${first}` : resource
}

/** What the event may change, except the time. */
export const topicsOf = ({ entity, event }: Line): ReadonlyArray<Topic> => {
  const topics = [anyEvent, event.type]
  if (!isChange(event)) return topics
  const { resource } = event
  topics.push(resource, `${resource} uid ${entity}`, `${resource} named ${keyInResource(event)}`)
  for (const version of event.type === "object.updated"
    ? [event.object, event.previous ?? event.object]
    : [event.object]) {
    for (const [index, keyOf] of Object.entries(indexes))
      topics.push(`${resource} ${index} ${keyOf(version as ApiObject)}`)
  }
  return topics
}

/** A callback has read a resource that the input does not show. Its result says nothing about the cluster. */
export class UnknownRead extends Error {}

/** Calls the methods of the target on the target itself, because a proxy lacks its private fields. */
const spying = <Target extends object>(
  target: Target,
  onCall: (method: string, parameters: ReadonlyArray<unknown>) => void,
  valueOf: (name: string, value: unknown) => unknown = (_, value) => value
): Target =>
  // A proxy may not replace the read-only fields that its own target has.
  new Proxy({} as Target, {
    has: (_, name) => name in target,
    get: (_, name) => {
      const value: unknown = Reflect.get(target, name)
      if (typeof name === "symbol") return value
      if (typeof value !== "function") return valueOf(name, value)
      return (...parameters: ReadonlyArray<unknown>): unknown => {
        onCall(name, parameters)
        return value.apply(target, parameters)
      }
    }
  })

export class Reads {
  /** What has been read since `clear`. */
  readonly topics = new Set<Topic>()
  /** True if a callback has read the event itself since `clear`. */
  isAboutEvent = false
  /** The resources that callbacks have read in this run, and that the property does not declare. */
  readonly undeclared = new Set<string>()
  readonly #history: History
  readonly #declared: ReadonlySet<string>
  readonly #views = new Map<string, object>()
  readonly #store: History["now"]
  readonly #spiedHistory: History

  constructor(history: History, declared: Iterable<string>) {
    this.#history = history
    this.#declared = new Set(declared)
    this.#store = spying(
      history.now,
      () => {},
      (resource, view) => (view === undefined ? view : this.#viewOf(resource, view as object))
    )
    this.#spiedHistory = spying(
      history,
      (method) => {
        this.topics.add(anyEvent)
        history.usersReads.add(method)
      },
      (name, value) => this.#ofHistory(name, value)
    )
  }

  clear(): void {
    this.topics.clear()
    this.isAboutEvent = false
  }

  /** The same context, which notes each read. */
  of<Context extends object>(context: Context): Context {
    return new Proxy<Context>(context, this.#handler)
  }

  readonly #handler: ProxyHandler<object> = {
    get: (context, name) => {
      if (name === "now") return this.#store
      if (name === "history") return this.#spiedHistory
      if (name === "at_ms") this.#readTime()
      if (aboutEvent.has(name)) this.isAboutEvent = true
      const value: unknown = Reflect.get(context, name)
      if (name !== "last") return value
      return (type: string, ...rest: ReadonlyArray<unknown>): unknown => {
        this.topics.add(type)
        return (value as (...parameters: ReadonlyArray<unknown>) => unknown)(type, ...rest)
      }
    }
  }

  #readTime(): void {
    this.topics.add(time)
    this.#history.usersReads.add("at_ms")
  }

  #ofHistory(name: string, value: unknown): unknown {
    if (name === "now") return this.#store
    if (name === "at_ms") this.#readTime()
    if (typeof value !== "object") return value
    this.#history.usersReads.add(name)
    const part = subscribedParts.find((one) => one === (name === "faultFree" ? "faults" : name))
    for (const topic of part === undefined ? [anyEvent] : this.#history[part].hears) this.topics.add(topic)
    return value
  }

  #viewOf(resource: string, view: object): object {
    const onCall = (method: string, parameters: ReadonlyArray<unknown>): void => {
      this.topics.add(topicOfLookUp(resource, method, parameters))
      if (!this.#declared.has(resource)) this.#noteUndeclared(resource)
    }
    if (!this.#views.has(resource)) this.#views.set(resource, spying(view, onCall))
    return this.#views.get(resource)!
  }

  #noteUndeclared(resource: string): void {
    this.undeclared.add(resource)
    this.#history.usersReads.add(resource)
    const { at_ms, coverage, unwritten } = this.#history
    if (!coverage.includes(resource, at_ms)) throw new UnknownRead(`it reads ${resource}, which the input lacks`)
    if (!unwritten.has(resource)) return
    throw new UnknownRead(`it reads ${resource}, which a run has in full only if "needs" lists them`)
  }
}
