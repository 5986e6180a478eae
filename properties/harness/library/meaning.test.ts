/**
 * Compares every mode with the oracle, on generated properties, scenarios and faults. A case is one property in one
 * scenario. PLIMSOLL_CASES and PLIMSOLL_SEED choose the cases.
 */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import * as fc from "fast-check"
import { afterAll, expect, it } from "vitest"
import { propertiesOf } from "#properties/framework/expectations.ts"
import { replay } from "#harness/cli/commands/replay-trace.ts"
import { playedRunOf } from "#harness/dev/stored-runs/play.ts"
import { writeStoredRuns } from "#harness/dev/stored-runs/write.ts"
import { traceOf } from "#harness/options/checks.ts"
import { Run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { StoredRuns } from "#harness/search/stored/runs.ts"
import { screenRun, subjectOf } from "#harness/search/stored/screening.ts"
import * as plimsoll from "#properties/library.ts"
import { newDirectory, printedBy } from "#properties/testing/cli.ts"
import { deletedByUser, missesDeadline, verdictOn } from "#properties/testing/meaning-oracle.ts"
import { make as makeRecorder } from "#traces/recorder.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const propertiesPerScenario = 10
const cases = Number(process.env.PLIMSOLL_CASES ?? 100)
const seed = Number(process.env.PLIMSOLL_SEED ?? 1)
/** Every generated timer has fired this long after the last step. Each loop then repeats within `observed_ms`. */
const transient_ms = 14 * 60_000
const observed_ms = 7 * 60_000

const has =
  (type, status = "True") =>
  (object) =>
    object.status.conditions?.some((one) => one.type === type && one.status === status) === true
const not = (predicate) => (object) => !predicate(object)

const predicates = {
  pods: {
    any: () => true,
    ready: has("Ready"),
    unready: not(has("Ready")),
    unbound: ({ spec }) => spec.nodeName === undefined,
    running: ({ status }) => status.phase === "Running",
    unfailed: ({ status }) => status.phase !== "Failed",
    terminating: ({ metadata }) => metadata.deletionTimestamp !== undefined,
    staying: ({ metadata }) => metadata.deletionTimestamp === undefined,
    fewRestarts: ({ status }) => (status.containerStatuses?.[0].restartCount ?? 0) < 4,
    onCordoned: (pod, nodeOf) => nodeOf(pod)?.spec.unschedulable === true,
    offCordoned: (pod, nodeOf) => nodeOf(pod)?.spec.unschedulable !== true,
    offUnready: (pod, nodeOf) => nodeOf(pod) === undefined || has("Ready")(nodeOf(pod))
  },
  deployments: {
    any: () => true,
    available: has("Available"),
    unavailable: not(has("Available")),
    inTime: not(has("Progressing", "False")),
    behind: ({ metadata, status }) => status.observedGeneration !== metadata.generation,
    single: ({ spec }) => spec.replicas === 1
  },
  statefulsets: {
    any: () => true,
    ready: ({ spec, status }) => status.readyReplicas === spec.replicas,
    unready: ({ spec, status }) => status.readyReplicas !== spec.replicas,
    single: ({ spec }) => spec.replicas === 1
  },
  jobs: {
    any: () => true,
    none: () => false,
    complete: has("Complete"),
    unfailed: not(has("Failed")),
    unfinished: (job) => !has("Complete")(job) && !has("Failed")(job)
  },
  nodes: { any: () => true, ready: has("Ready"), unready: not(has("Ready")) }
}

const oneOf = fc.constantFrom
const optional = (...values) => oneOf(undefined, ...values)

/** Each in CEL and as a function. */
const expressions = {
  'objects.all(p, p.spec.containers[0].image == "web:2") && size(objects) > 0': (pods) =>
    pods.length > 0 && pods.every(({ spec }) => spec.containers[0].image === "web:2"),
  "size(objects) >= 2": (pods) => pods.length >= 2,
  "size(objects) <= 1": (pods) => pods.length <= 1,
  'objects.exists(p, condition(p, "Ready"))': (pods) => pods.some(has("Ready"))
}

const formulasAbout = (resource) => {
  const names = Object.keys(predicates[resource])
  return fc.record({
    kind: oneOf("eventually", "leadsTo", "eventually", "leadsTo", "always", "always", "sometimes"),
    resource: fc.constant(resource),
    premise: fc.oneof(fc.constant("any"), oneOf(...names)),
    claim: oneOf(...names),
    within_ms: oneOf(2_000, 30_000, 90_000, 200_000),
    duringFaults: optional(true, false),
    declaresNodes: fc.boolean()
  })
}

/** Each scenario also gets every claim of these two short lists, which random choices would seldom pair with it. */
const invariantsOf = (resource) =>
  Object.keys(predicates[resource]).map((claim) => ({ kind: "always", resource, premise: "any", claim }))
const expectations = Object.keys(expressions).map((claim) => ({ kind: "expectation", resource: "pods", claim }))

const template = (restartPolicy) =>
  fc
    .record({
      image: oneOf("web:1", "web:1", "web:1", "missing/web:1"),
      "run-time": optional(undefined, "20s", "100s"),
      "exit-code": optional(undefined, "1"),
      shutdown: optional("ignore"),
      terminationGracePeriodSeconds: oneOf(30, 200)
    })
    .map(({ image, terminationGracePeriodSeconds, ...program }) => ({
      metadata: {
        labels: { app: "web" },
        annotations: Object.fromEntries(Object.entries(program).map(([key, value]) => [`plimsoll/${key}`, value]))
      },
      spec: { restartPolicy, terminationGracePeriodSeconds, containers: [{ name: "main", image }] }
    }))

const serves = ({ metadata: { annotations }, spec }) =>
  spec.containers[0].image === "web:1" && !annotations["plimsoll/run-time"] && !annotations["plimsoll/exit-code"]

const replicated = (kind, fields) =>
  fc.record({ template: template("Always"), minReadySeconds: optional(120), ...fields }).map((spec) => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name: "web" },
    spec: { ...spec, selector: { matchLabels: { app: "web" } } }
  }))

const jobSpec = fc.record({
  template: template("Never"),
  backoffLimit: oneOf(0, 2),
  ttlSecondsAfterFinished: optional(200),
  activeDeadlineSeconds: optional(300)
})

const workloads = {
  pods: fc.tuple(oneOf("Always", "Never").chain(template), optional(400)).map(([{ metadata, spec }, deadline]) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web", ...metadata },
    spec: { ...spec, activeDeadlineSeconds: deadline }
  })),
  deployments: replicated("Deployment", { progressDeadlineSeconds: optional(200) }),
  statefulsets: replicated("StatefulSet", {}),
  jobs: jobSpec.map((spec) => ({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "web" }, spec })),
  cronjobs: fc.tuple(oneOf("*/2 * * * *", "*/3 * * * *"), jobSpec).map(([schedule, spec]) => ({
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "web" },
    // Each Job must end, so that the trace repeats in time.
    spec: { schedule, jobTemplate: { spec: { ...spec, backoffLimit: 0, activeDeadlineSeconds: 60 } } }
  }))
}

const duration = oneOf("3s", "40s", "150s", "400s")
const steps = fc.oneof(
  duration.map((time) => ({ advance: time })),
  duration.map((time) => ({ loseNode: { node: "node-a1", for: time } })),
  duration.map((time) => ({ partition: { node: "node-a1", for: time } })),
  optional("3s", "150s").map((time) => ({ inject: { type: "supply.fail", machine: "node-a1", feed: "a", for: time } })),
  fc.constant({ inject: { type: "process.crash", process: "controller-manager/0", restart_ms: 40_000 } }),
  fc.constant({ inject: { type: "machine.reboot", machine: "node-a1" } }),
  fc.constant({ drain: { node: "node-a1", timeout: "300s" } })
)

const cordon = duration.map((time) => [
  { patch: { target: "node/node-a1", patch: { spec: { unschedulable: true } } } },
  { advance: time },
  { uncordon: "node-a1" }
])

/** A user does each of these once, in any order. */
const changesOf = (resource) => {
  if (!("single" in (predicates[resource] ?? {}))) return fc.constant([])
  const target = `${resource}/web`
  const changes = [
    [{ scale: { target, replicas: 2 } }],
    [{ setImage: { target, image: "web:2" } }],
    [{ setImage: { target, image: "missing/web:2", for: "150s" } }, { advance: "400s" }]
  ]
  return fc.shuffledSubarray(changes, { minLength: changes.length })
}

const trialsOf = (workload) => {
  const resource = workload === "cronjobs" ? "jobs" : workload
  return fc.record({
    seed: fc.integer({ min: 1, max: 1_000 }),
    nodes: oneOf(1, 2),
    workload: workloads[workload],
    cordon,
    changes: changesOf(resource),
    steps: fc.array(fc.tuple(steps, oneOf("1s", "20s", "100s")), { maxLength: 3 }),
    formulas: fc.array(oneOf(resource, resource, "pods", "pods", "nodes").chain(formulasAbout), {
      minLength: propertiesPerScenario,
      maxLength: propertiesPerScenario
    })
  })
}

/** A workload that a user changes is deployed first. Any other one may meet a fault as it starts. */
const scenarioOf = ({ changes, cordon: cordoning, nodes, seed: ownSeed, steps: faults, workload }) => {
  const isDeployed = changes.length > 0
  const all = [
    isDeployed ? { advance: "1s" } : { apply: workload },
    ...changes.flatMap((change) => [...change, { advance: "20s" }]),
    ...faults.flatMap(([step, advance]) => [{ advance }, step]),
    { advance: "20s" },
    ...cordoning
  ]
  const scenario = { seed: ownSeed, cluster: { nodes }, manifests: isDeployed ? [workload] : undefined, steps: all }
  return JSON.parse(JSON.stringify(scenario))
}

const givenFormulasOf = ({ changes, formulas, workload }) => {
  const twins = formulas
    .filter(({ kind }) => kind === "leadsTo")
    .map((formula) => ({ ...formula, duringFaults: formula.duringFaults === false ? undefined : false }))
  const ofNodes = invariantsOf("pods").filter(({ claim }) => claim.startsWith("off"))
  if (changes.length === 0) return [...formulas, ...twins, ...ofNodes]
  const assuming = invariantsOf(`${workload.kind.toLowerCase()}s`).map((one) => ({ ...one, assumesNoScaling: true }))
  return [...formulas, ...twins, ...ofNodes, ...assuming.slice(-2), ...expectations]
}

const formulaOf = ({ claim, premise = "any", ...rest }) => ({
  ...rest,
  premise: predicates[rest.resource][premise],
  claim: expressions[claim] ?? predicates[rest.resource][claim]
})

const propertyOf = (given, name) => {
  if (given.kind === "expectation") return propertiesOf({ name, select: { kind: "Pod" }, always: given.claim })[0]
  const { assumesNoScaling, claim, declaresNodes, duringFaults, kind, premise, resource, within_ms } = formulaOf(given)
  const callback =
    (predicate) =>
    (object, { now }) =>
      predicate(object, ({ spec }) => now.nodes.named(spec.nodeName ?? ""))
  const declaration = {
    id: `generated.${name}`,
    says: name,
    each: resource,
    while: callback(premise),
    ...(declaresNodes && { needs: ["nodes"] }),
    ...(assumesNoScaling && { assume: { never: ["scale"] } })
  }
  if (kind === "leadsTo") return plimsoll.leadsTo({ ...declaration, within_ms, duringFaults })
  if (kind === "sometimes") return plimsoll.sometimes(declaration)
  return (kind === "always" ? plimsoll.always : plimsoll.eventually)({ ...declaration, check: callback(claim) })
}

/** The input's events, for a fixed time that no property and no rule for the end of a run affects. */
const longTraceOf = (input) => {
  const lines = []
  const longer = { ...input, healed_ms: transient_ms + observed_ms }
  const run = new Run(longer, { properties: [], patient: true, listen: (line) => void lines.push(line) })
  while (run.step());
  const healed = lines.find(({ event }) => event.type === "phase.began" && event.phase === "healed")
  return { lines, repeatsFrom_ms: healed.at_ms + transient_ms }
}

const verdictOf = async (check) => {
  try {
    await check()
    return "held"
  } catch (error) {
    if (error instanceof plimsoll.Violated && error.findings.every(({ kind }) => kind !== "crash")) return "violated"
    const isUnexercised = ({ message }) => message.includes("never exercised")
    if (error instanceof plimsoll.Inconclusive && error.reasons.every(isUnexercised)) return "inconclusive"
    throw error
  }
}

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))

const traceFile = (input, lines) => {
  const recorder = makeRecorder()
  for (const line of lines) recorder.line(line)
  const file = join(directory, "trace.ndjson")
  writeFileSync(file, traceOf(recorder, input, undefined, { why: "a test" }))
  return file
}

const compared = {
  screening: 0,
  holds: 0,
  judge: 0,
  replay: 0,
  check: 0,
  run: 0,
  violated: 0,
  inconclusive: 0,
  paused: 0
}

const compare = (mode, found, expected, { kind }, text) => {
  // An `eventually` property has its cases in the healed phase, and the oracle does not know when that ends.
  const isAlike = kind === "eventually" && found === "inconclusive" && expected === "held"
  expect.soft(isAlike ? expected : found, `${mode}: ${text}`).toBe(expected)
  compared[mode]++
  if (mode === "holds" && expected !== "held") compared[expected]++
}

const ofJudge = ({ times, verdict }) => (verdict === "broken" ? "violated" : times > 0 ? "held" : "inconclusive")

/** The real kubectl writes under another name than a built-in step. */
const withRealKubectl = (line) =>
  line.event.writer === "kubectl" ? { ...line, event: { ...line.event, writer: "external/kubectl" } } : line

/** Screening must propose each run that the oracle finds violated, and no other beyond the rounding of its times. */
const compareWithScreening = (lines, described) => {
  const end_ms = lines.at(-1).at_ms
  const planned = { recipe: { kind: "Pod", features: {}, happenings: [] }, covers: [] }
  writeStoredRuns([playedRunOf(planned, lines, end_ms)], 1, join(directory, "stored"))
  const runs = new StoredRuns(join(directory, "stored"))
  const declared = described.filter(({ formula }) => formula.kind !== "expectation")
  const results = screenRun(
    runs,
    runs.at(0),
    declared.map(({ property }) => subjectOf(property))
  )
  for (const [index, { formula, text }] of declared.entries()) {
    // The run breaks an assumption, so it is not screened.
    if (results[index] === undefined && formula.assumesNoScaling) continue
    const { is } = results[index].suspicion ?? {}
    const isProposed = formula.kind === "eventually" ? is === "open" : is === "violated"
    const verdict = verdictOn(lines, formula, end_ms)
    const isViolated = verdict === (formula.kind === "sometimes" ? "held" : "violated")
    const isNearly =
      formula.kind === "leadsTo" && missesDeadline(lines, { ...formula, within_ms: formula.within_ms - 200 })
    // Only a live run exempts the Job that a CronJob has just scheduled.
    const mayBeExempt = formula.kind === "eventually" && lines.some(({ event }) => event.resource === "cronjobs")
    compare("screening", isProposed, isViolated || (isProposed && (isNearly || mayBeExempt)), {}, text)
  }
}

/** Each mode must give the verdict of the long trace. */
const compareOnFastInput = async (input, described) => {
  const { lines, repeatsFrom_ms } = longTraceOf(input)
  const drain = lines.findIndex(({ event }) => event.type === "step.began" && event.step.type === "drain")
  expect.soft(deletedByUser(drain < 0 ? lines : lines.slice(0, drain)), "no step deletes a pod").toEqual([])
  compareWithScreening(lines, described)
  const properties = described.map(({ property }) => property)
  const only = properties.map(({ id }) => id)
  const trace = traceFile(input, lines.map(withRealKubectl))
  const { undecided, verdicts } = await plimsoll.judge(trace, { properties, only })
  for (const [index, { formula, property, text }] of described.entries()) {
    const expected = verdictOn(lines, formula, repeatsFrom_ms)
    const verdict = verdicts.find(({ id }) => id === property.id)
    // The long trace may end before the rounds that a loop needs. The run's own trace, below, has those.
    const isTooShort = undecided.some((reason) => reason.startsWith(`${property.id}:`))
    if (!isTooShort) compare("judge", ofJudge(verdict), expected, formula, text)
    if (formula.kind === "leadsTo" && expected === "held") {
      const isLate = missesDeadline(lines, { ...formula, duringFaults: true })
      expect.soft(verdict.paused !== undefined, `paused: ${text}`).toBe(isLate)
      compared.paused += Number(isLate)
    }
    if (formula.kind === "sometimes") continue

    const own = []
    const held = await verdictOf(() => plimsoll.holds([property], { record: (line) => own.push(line) })(input))
    compare("holds", held, expected, formula, text)
    if (isTooShort) {
      const judged = await plimsoll.judge(traceFile(input, own), { properties: [property], only: [property.id] })
      compare("judge", ofJudge(judged.verdicts[0]), expected, formula, text)
    }
    if (index === 0) {
      const options = { properties: [property], only: [property.id], runs: 1, shrinkSeconds: 0, out: directory }
      compare(
        "check",
        await verdictOf(() => plimsoll.check({ ...options, inputs: fc.constant(input) })),
        expected,
        formula,
        text
      )
    }
    if (index === 1) {
      const flags = { file: traceFile(input, []), json: true, choice: { properties: [property], only: [property.id] } }
      const { stdout } = await printedBy(() => replay(flags))
      compare("replay", JSON.parse(stdout).verdict === "held", expected !== "violated", formula, text)
    }
  }
}

/** `run` has the whole control plane, and so another trace. The selection must not change a verdict. */
const compareWithRun = async (scenario, described) => {
  const { lines, repeatsFrom_ms } = longTraceOf(inputOfScenario(scenario))
  const checked = described.filter(({ formula }) => formula.kind !== "sometimes")
  const violated = checked.filter(({ formula }) => verdictOn(lines, formula, repeatsFrom_ms) === "violated")
  const others = checked.filter((one) => !violated.includes(one))
  const isViolated = async (selected, allProperties) => {
    const properties = selected.map(({ property }) => property)
    const given = { ...scenario, only: properties.map(({ id }) => id) }
    return (
      (await verdictOf(() => plimsoll.scenario(given, { properties, allProperties, out: directory }))) === "violated"
    )
  }
  if (others.length > 0) {
    compare("run", await isViolated(others, false), false, {}, others.map(({ text }) => text).join("\n"))
  }
  for (const [index, one] of violated.slice(0, 3).entries()) {
    compare("run", await isViolated(index === 0 ? [one, ...others] : [one], index === 1), true, one.formula, one.text)
  }
}

it(`gives the oracle's verdict in ${cases} cases`, { timeout: 0 }, async () => {
  const names = Object.keys(workloads)
  const numRuns = Math.ceil(cases / propertiesPerScenario / names.length)
  // Only a StatefulSet whose pods serve gets as far as a rollback that sticks.
  const serving = trialsOf("statefulsets").filter(({ workload }) => serves(workload.spec.template))
  const trials = [
    ...names.flatMap((name, index) => drawValues(fc.noBias(trialsOf(name)), { seed: seed + index, numRuns })),
    ...drawValues(fc.noBias(serving), { seed, numRuns: Math.ceil(numRuns / 2) })
  ]
  for (const [count, trial] of trials.entries()) {
    const scenario = scenarioOf(trial)
    const described = givenFormulasOf(trial).map((given, index) => ({
      formula: formulaOf(given),
      property: propertyOf(given, `p${index}`),
      text: `${JSON.stringify(given)} in ${JSON.stringify(scenario)}`
    }))
    const properties = described.map((one) => one.property)
    await compareOnFastInput(fastest(inputOfScenario(scenario), properties), described)
    if (count % 20 === 2) await compareWithRun(scenario, described)
  }
  process.stderr.write(`compared with the oracle: ${JSON.stringify(compared)}\n`)
  for (const [mode, times] of Object.entries(compared)) expect(times, mode).toBeGreaterThan(0)
})
