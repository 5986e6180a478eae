/**
 * Writes a generated run as a scenario with the same requests and faults. The result only resembles the run, because a
 * scenario has another cluster and other programs. So the caller must play it to see whether the violation recurs.
 */
import type { Line } from "#model/events.ts"
import type { Container } from "#model/objects/pod.ts"
import { type Program, programOf } from "#model/objects/programs.ts"
import { isRecord } from "#model/objects/record.ts"
import { withPrefix } from "#harness/explain/generated-names.ts"
import { userRequestsIn } from "#harness/explain/user-requests.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { withJoinedWaits } from "#harness/counterexample/smaller.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"
import { writtenStep } from "#harness/scenario/write.ts"

/** ASSUMED: steps that are closer in time were meant to follow each other at once. */
const gap_min_ms = 300
/** ASSUMED: the violation may come this much later than in the generated run. */
const margin_ms = 30_000

const settingsOf = ({ exitCode, kind, memory_mib, ready_ms, run_ms = 1_000, stop_ms }: Program): Fields => {
  const exits = kind === "job" || kind === "crasher"
  const stops = stop_ms === undefined ? undefined : `${stop_ms}ms`
  return {
    "run-time": exits ? `${run_ms}ms` : "forever",
    "exit-code": kind === "crasher" ? "1" : exitCode?.toString(),
    shutdown: kind === "stubborn" ? "ignore" : stops,
    startup: `${ready_ms ?? 0}ms`,
    memory: memory_mib === undefined ? undefined : `${memory_mib}Mi`
  }
}

/** A generated container selects its program by its image and arguments. A scenario's does so by annotations. */
const withProgramSettings = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withProgramSettings)
  if (!isRecord(value)) return value
  const { metadata = {}, spec } = value as { readonly metadata?: Fields; readonly spec?: Fields }
  if (!Array.isArray(spec?.["containers"])) {
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withProgramSettings(part)]))
  }
  const containers = [spec["initContainers"] ?? [], spec["containers"]].flat() as unknown as ReadonlyArray<Container>
  const settings = containers.flatMap((container) => {
    const program = programOf(container)
    const entries = Object.entries(program === undefined ? {} : settingsOf(program))
    return entries.flatMap(([name, setting]) =>
      setting === undefined ? [] : [[`plimsoll/${name}.${container.name}`, setting]]
    )
  })
  const annotations = { ...(metadata["annotations"] as Fields | undefined), ...Object.fromEntries(settings) }
  return { ...value, metadata: { ...metadata, annotations } }
}

export const liftedScenario = ({ topology }: RunInput, lines: ReadonlyArray<Line>): ScenarioData => {
  const requests = userRequestsIn(lines).flatMap(({ line, step }) => (step === undefined ? [] : { line, step }))
  const faults = lines.flatMap((line) =>
    line.event.type === "fault.injected" ? { line, step: { type: "inject", fault: line.event.fault } as const } : []
  )
  const steps: Array<Fields> = []
  let last_ms: number | undefined
  for (const { line, step } of [...requests, ...faults].toSorted((a, b) => a.line.seq - b.line.seq)) {
    const gap_ms = line.at_ms - (last_ms ?? line.at_ms)
    if (gap_ms >= gap_min_ms) steps.push({ advance: `${Math.round(gap_ms)}ms` })
    last_ms = line.at_ms
    const written =
      step.type === "apply" ? { apply: step.objects } : writtenStep(withPrefix(step, lines), { objects: [] })
    steps.push(
      withProgramSettings(
        JSON.parse(JSON.stringify(written, (key, part) => (key === "upon" ? undefined : part)))
      ) as Fields
    )
  }
  const rest_ms = (lines.at(-1)?.at_ms ?? 0) - (last_ms ?? 0) + margin_ms
  const nodes = topology.workers.map(({ capacity, labels, name, taints, zone }) => ({
    name,
    count: 1,
    zones: [zone],
    resources: capacity,
    ...(labels && { labels }),
    ...(taints && { taints })
  }))
  const release = topology.kubernetes !== undefined && { kubernetes: topology.kubernetes }
  return withJoinedWaits({
    ...release,
    seed: 1,
    cluster: { nodes },
    steps: [...steps, { advance: `${Math.ceil(rest_ms / 1_000)}s` }]
  })
}
