/** Generates init containers and sidecars. */
import * as fc from "fast-check"
import type { GivenContainer } from "#model/objects/pod.ts"
import { containerOf, type Program } from "#model/objects/programs.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { hooks } from "#harness/generate/probes.ts"
import type { Swarm } from "#harness/generate/run-input.ts"

const nothing = fc.constant<Partial<GivenContainer>>({})

/**
 * An init container that exits, sometimes after failed attempts. In a pod with any restart policy it may always fail.
 */
const preparation = (restarts: "Always" | "any"): fc.Arbitrary<Partial<GivenContainer>> => fc.tuple(
  logUniform(10, 10_000),
  fc.constantFrom<Partial<Program>>({}, {}, {}, { fails: 1 }, { fails: 2 }, restarts === "any" ? { exitCode: 1 } : {})
).map(([run_ms, end]) => containerOf({ kind: "job", run_ms, ...end }))

/** A sidecar. It gets its own port, because the containers of a pod share one IP. */
const sidecar = (on: Swarm, port: number): fc.Arbitrary<Partial<GivenContainer>> => fc.tuple(
  fc.constantFrom<Program["kind"]>("server", "server", "server", "stubborn", ...on.has("program:crasher")
    ? ["crasher" as const] : []),
  logUniform(1, 5_000), fc.constantFrom(undefined, undefined, 500, 8_000), on.has("spec:hooks") ? hooks(on) : nothing
).map(([kind, duration_ms, ready_ms, hooked]) => {
  const program: Program = kind === "crasher" ? { kind, run_ms: duration_ms * 10 }
    : { kind, ports: [port], ...(kind === "server" ? { stop_ms: duration_ms } : {}),
      ...(ready_ms === undefined ? {} : { ready_ms }) }
  const startupProbe = { httpGet: { path: "/", port }, periodSeconds: 1, failureThreshold: 30 }
  return { ...containerOf(program), restartPolicy: "Always", ...hooked,
    ...(ready_ms === undefined || kind === "crasher" ? {} : { startupProbe }) }
})

const firstPort = 8082
export const initContainers = (on: Swarm, restarts: "Always" | "any"): fc.Arbitrary<ReadonlyArray<GivenContainer>> =>
  fc.tuple(fc.constantFrom(1, 1, 2, 3), fc.array(fc.boolean(), { minLength: 3, maxLength: 3 })).chain(([count, stay]) =>
    fc.tuple(...stay.slice(0, count).map((stays, i) =>
      (stays ? sidecar(on, firstPort + i) : preparation(restarts)).map((one) =>
        ({ name: `${stays ? "sidecar" : "init"}-${i}`, ...one } as GivenContainer)))))
