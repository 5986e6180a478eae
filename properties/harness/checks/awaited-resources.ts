/** A program that waits for a resource that is not served cannot be blamed for work that it leaves undone. */
import type { Line } from "#model/events.ts"
import type { Broken } from "#harness/checks/violation.ts"

/** The outcomes of a case or a scenario, and the exit of a program whose caches do not sync. */
const followsFromWaiting = /^(case|expect)\.|^operator\.keeps-running$/

export class AwaitedResources {
  /** By the cause of the interruption. */
  readonly #awaited = new Map<string, string>()
  readonly #excusing = new Set<string>()
  /** The deadlines of a replaced component run during a wait. So the wait matters only if the program misses one. */
  #isReplaced = false

  /** True once a wait has excused a violation. */
  get hasExcused(): boolean {
    return this.#excusing.size > 0
  }

  /** Why the run is inconclusive. */
  get reasons(): ReadonlyArray<string> {
    const names = new Set([...this.#excusing, ...(this.#isReplaced ? [] : this.#awaited.values())])
    return Array.from(names, (name) => `the program waits for ${name}, which the simulated cluster does not serve`)
  }

  onEvent({ event }: Line): void {
    if (event.type === "run.started") this.#isReplaced = event.replaced !== undefined
    else if (event.type === "operator.continued") this.#awaited.delete(event.cause)
    else if (event.type === "operator.interrupted" && event.unserved !== undefined) {
      this.#awaited.set(event.cause, event.unserved)
    }
  }

  /** A write that breaks a rule is still a violation. */
  excuses({ id, kind }: Pick<Broken, "id" | "kind">): boolean {
    if (kind !== "liveness" && !followsFromWaiting.test(id)) return false
    for (const name of this.#awaited.values()) this.#excusing.add(name)
    return this.#awaited.size > 0
  }
}
