/**
 * Finds the errors of the cluster that ended a fiber which nothing has joined. Effect does not report those.
 *
 * Effect calls the metrics service when a fiber ends, before it notifies the fiber's observers. This class is that
 * service. If a fiber ends with the cluster's error, the class puts a Proxy into the prototype chain of the fiber's
 * Exit. A join, or a combinator such as `timeout`, reads the Exit through that Proxy, which marks the error as handled.
 * If the joining fiber fails with the same error, its Exit is watched in the same way.
 */
import { Cause, Exit, type Metric } from "effect"

const isCausedBy = (thrown: unknown, error: unknown): boolean =>
  thrown === error || (thrown instanceof Error && thrown.cause === error)

const contains = ({ reasons }: Cause.Cause<unknown>, error: unknown): boolean =>
  reasons.some((reason) => {
    if (Cause.isFailReason(reason)) return isCausedBy(reason.error, error)
    return Cause.isDieReason(reason) && isCausedBy(reason.defect, error)
  })

export class UnhandledErrors implements Metric.FiberRuntimeMetricsService {
  readonly #errorOfRun: () => unknown
  readonly #metrics: Metric.FiberRuntimeMetricsService | undefined
  readonly #watched = new WeakSet<object>()
  readonly #unread = new Set<object>()

  /** `errorOfRun` gives the error that has ended the run, if one has. `metrics` is the program's own service. */
  constructor(errorOfRun: () => unknown, metrics: Metric.FiberRuntimeMetricsService | undefined) {
    this.#errorOfRun = errorOfRun
    this.#metrics = metrics
  }

  /** True if a fiber has ended with the run's error, and nothing has looked at its result. */
  get hasOne(): boolean {
    return this.#unread.size > 0
  }

  readonly recordFiberStart: Metric.FiberRuntimeMetricsService["recordFiberStart"] = (context) =>
    this.#metrics?.recordFiberStart(context)

  readonly recordFiberEnd: Metric.FiberRuntimeMetricsService["recordFiberEnd"] = (context, exit) => {
    this.#metrics?.recordFiberEnd(context, exit)
    const error = this.#errorOfRun()
    if (error === undefined || !Exit.isFailure(exit) || !contains(exit.cause, error)) return
    if (!this.#watched.has(exit)) {
      const get = (prototype: object, key: PropertyKey, receiver: object): unknown => {
        this.#unread.delete(exit)
        return Reflect.get(prototype, key, receiver)
      }
      Object.setPrototypeOf(exit, new Proxy(Object.getPrototypeOf(exit), { get }))
      this.#watched.add(exit)
    }
    this.#unread.add(exit)
  }
}
