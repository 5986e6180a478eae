/**
 * Makes a pod's hooks and stops last longer than the kubelet's deadlines. Only then does a check fail that overlooks
 * such a wait, and only then do other events often fall into one.
 */
import * as fc from "fast-check"
import type { GivenContainer, GivenPodSpec } from "#model/objects/pod.ts"
import type { Swarm } from "#harness/generate/run-input.ts"

export const longWaits = "spec:longWaits"

type Hook = NonNullable<NonNullable<GivenContainer["lifecycle"]>["preStop"]>

/** Validation rejects a sleep action that is longer than the grace period. */
const longHook = (grace_s: number): fc.Arbitrary<Hook | undefined> =>
  fc.tuple(fc.constantFrom(0, 0, 0, 20, 45, 90), fc.boolean()).map(([seconds, isAction]) => {
    if (seconds === 0) return undefined
    return isAction && seconds <= grace_s ? { sleep: { seconds } } : { exec: { command: ["sleep", String(seconds)] } }
  })

const slowContainer = (container: GivenContainer, grace_s: number): fc.Arbitrary<GivenContainer> =>
  fc.tuple(longHook(grace_s), longHook(grace_s), fc.boolean()).map(([postStart, preStop, stopsSlowly]) => {
    const lifecycle = { ...container.lifecycle, ...(postStart && { postStart }), ...(preStop && { preStop }) }
    const args = container.args?.map((arg) => (stopsSlowly && arg.startsWith("--stop-ms=") ? "--stop-ms=80000" : arg))
    return { ...container, ...(args && { args }), ...(Object.keys(lifecycle).length > 0 && { lifecycle }) }
  })

const slowSpec = (spec: GivenPodSpec): fc.Arbitrary<GivenPodSpec> =>
  fc.constantFrom(spec.terminationGracePeriodSeconds ?? 30, 120).chain((grace_s) => {
    const regular = spec.containers.map((container) => slowContainer(container, grace_s))
    // Of the init containers, only a sidecar may have hooks.
    const inits = (spec.initContainers ?? []).map((init) =>
      init.restartPolicy === "Always" ? slowContainer(init, grace_s) : fc.constant(init)
    )
    return fc.tuple(fc.tuple(...regular), fc.tuple(...inits)).map(([containers, initContainers]) => ({
      ...spec,
      terminationGracePeriodSeconds: grace_s,
      containers,
      ...(initContainers.length > 0 && { initContainers })
    }))
  })

export const withLongWaits = (on: Swarm, specs: fc.Arbitrary<GivenPodSpec>): fc.Arbitrary<GivenPodSpec> =>
  on.has(longWaits) ? specs.chain(slowSpec) : specs
