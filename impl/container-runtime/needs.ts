/**
 * Keeps track of whether a running program has the Services and peers that it needs.
 * Deviates: A program notices no change in its needs while the container runtime is down. (row runtime-failures)
 */
import type { Containers, Running } from "#impl/container-runtime/containers.ts"
import type { Exits } from "#impl/container-runtime/exits.ts"
import type { Process } from "#impl/ports.ts"
import type { NodeNetwork } from "#impl/ports/node-network.ts"
import { needCheck_ms } from "#model/limits/container-runtime.ts"
import type { Need } from "#model/objects/programs/needs.ts"

interface Context {
  readonly containers: Containers
  readonly exits: Exits
  readonly network: NodeNetwork["Service"]
  readonly process: Process["Service"]
}

export const watchNeeds = ({ containers, exits, network, process }: Context, running: Running): void => {
  const {
    of: { id, name, pod, sandbox },
    program: { needs }
  } = running
  if (needs === undefined) return
  let journalled: string | undefined

  const firstUnmet = (until: Need["until"]): { need: string; until: Need["until"]; why: string } | undefined => {
    for (const need of needs) {
      const why = need.until === until ? network.whyUnmet(sandbox, need) : undefined
      if (why !== undefined) return { need: need.text, until, why }
    }
    return undefined
  }

  const check = (): void => {
    if (containers.settle(running) !== undefined) return
    const isWaiting = running.waited_ms === Infinity
    const awaited = isWaiting ? firstUnmet("start") : undefined
    if (isWaiting && awaited === undefined) {
      running.waited_ms = process.monotonic_ms() - running.started_ms
      exits.arm(running)
    }
    const unmet = awaited ?? firstUnmet("ready")
    running.lacksNeed = unmet !== undefined
    const summary = unmet === undefined ? "" : `${unmet.until} ${unmet.need} ${unmet.why}`
    if (summary !== journalled) {
      network.journalNeeds(id, { type: "needs.checked", podUid: pod.uid, name, ...(unmet && { unmet }) })
    }
    journalled = summary
    if (unmet !== undefined || needs.some(({ until }) => until === "ready")) process.after(needCheck_ms, check)
  }
  check()
}
