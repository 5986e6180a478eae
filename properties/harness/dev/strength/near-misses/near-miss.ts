/** A near miss is the wrong behaviour that is closest to what an allowance accepts. The check must still report it. */
import type { Parts } from "#impl/cluster/options.ts"
import type { Component } from "#properties/framework/history/clients.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"

export interface NearMiss {
  /** The name of the exemption or the known defect. */
  readonly allowance: string
  readonly behaviour: string
  /** The id of the property that holds on the input, and is violated with `parts`. */
  readonly violates: string
  readonly input: () => RunInput
  readonly parts: Parts
  /** For a property that only an external process is held to: the component to check as one. */
  readonly hides?: Component
}

interface Steps {
  /** Each has its `at_ms`. */
  readonly operations: ReadonlyArray<object>
  readonly faults?: ReadonlyArray<object>
  readonly safety_ms: number
  readonly topology?: object
}

const numbered = (steps: ReadonlyArray<object>, first: number): ReadonlyArray<object> =>
  steps.map((step, index) => ({ id: first + index, ...step }))

/** A short run with one worker and without elections. */
export const shortInput =
  ({ faults = [], operations, safety_ms, topology }: Steps) =>
  (): RunInput =>
    decodeRunInput({
      seed: 1,
      swarm: [],
      choices: [],
      operations: numbered(operations, 0),
      faults: numbered(faults, operations.length),
      safety_ms,
      core_ms: 0,
      healed_ms: 900_000,
      topology: {
        etcds: 1,
        apiServers: 1,
        schedulers: 1,
        controllerManagers: 1,
        store: "abstract",
        leaderElect: false,
        workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "110" } }],
        ...topology
      }
    })
