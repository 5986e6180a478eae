/** A controller that stops at a database which Plimsoll cannot answer is blamed only for what it could have done. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { controllerFlags } from "#harness/modes/controller/flags.ts"
import { readControllerInput } from "#harness/modes/controller/input.ts"
import { apply, deletion } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { runTrial } from "#harness/modes/controller/trials/trial.ts"
import { packageFile } from "#harness/package-files.ts"
import { buildGo } from "#harness/external/go/build.ts"
import { defaultWorld } from "#harness/manifests/world-settings.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

const fixture = (file) => packageFile(`traces/fixtures/cases/blame/${file}`)
const cluster = join(newDirectory(), "cluster.yaml")
writeFileSync(cluster, "nodes: 1\n")
const defaults = Object.fromEntries(Object.entries(controllerFlags).map(([key, spec]) => [key, spec.default]))
const input = await readControllerInput({ ...defaults, cluster, filename: ["crd.yaml", "kiosk.yaml"].map(fixture) })
const [shop] = input.samples

let built
beforeAll(async () => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  built = await Effect.runPromise(buildGo(fixture("database"), () => {}))
}, 600_000)
afterAll(() => vi.unstubAllEnvs())

const trialOf = (bug, steps, plan = {}, hinders = false) => {
  const workload = {
    ...input,
    initial: [],
    steps,
    isGenerated: true,
    enforced: [],
    quiet_ms: 2_000,
    skipsTime: false,
    world: { ...defaultWorld, hinders },
    virtual: { horizon_ms: 20_000, turn_max_ms: 60_000 },
    executable: { command: [built.binary, bug], argumentsAt: 1, readsMounts: true }
  }
  return runTrial({ workload, seed: 1, faults: [], ...plan }, new AbortController().signal)
}

it.each([
  ["correct", undefined, 1],
  ["keep-finalizer", "operator.finalizer-removed", 0]
])("the finalizer of the controller %j violates %s", async (bug, id, releases) => {
  const trial = await trialOf(bug, [apply(shop), deletion(input, shop)])
  expect([trial.broken?.id, trial.releases]).toEqual([id, releases])
})

const recreation = [apply(shop), deletion(input, shop), apply(shop)]
const staleView = { type: "stale-restart", step: 4, resource: "shops.example.com", behind: 2, at: "end" }
const crash = { type: "crash", step: 2, request: "patch shops.example.com default/corner", nth: 1 }

it.each([
  ["correct", staleView, undefined],
  ["never-restore", staleView, "operator.end-state-matches"],
  ["mark-first", crash, "operator.end-state-matches"]
])("a child that the controller %j lacks after %j violates %s", async (bug, fault, id) => {
  const steps = recreation.slice(0, fault.step - 1)
  const { records } = await trialOf(bug, steps)
  const trial = await trialOf(bug, steps, { faults: [fault], reference: [records, records] })
  const hasChild = ({ state }) => state.some(({ ref }) => ref.name === "kiosk")
  expect([hasChild(records.at(-1)), hasChild(trial.records.at(-1))]).toEqual([true, false])
  expect([trial.broken?.id, trial.injected]).toEqual([id, [fault]])
})

const withSign = (sign) => apply({ ...shop, spec: { sign } })

it.each([
  ["correct", undefined],
  ["forget-back", "ConfigMap default/back"],
  ["misspell", "ConfigMap default/front"]
])("an edit that the controller %j applies only in part is wrong for %s", async (bug, object) => {
  const steps = [withSign("new"), deletion(input, shop), withSign("old"), withSign("new")]
  const { broken } = await trialOf(bug, steps, { examined: { isQuick: true, unstable: new Set() } })
  expect(broken?.message.match(/^ConfigMap \S+/)[0]).toBe(object)
})

it.each([
  ["refuse-sign", undefined],
  ["ignore-sign", "operator.history-independent"]
])(
  "the controller %j, which also fails at a made-up answer, does not apply an edit and violates %s",
  async (bug, id) => {
    const steps = [withSign("rude"), deletion(input, shop), withSign("old"), withSign("rude")]
    const { broken, records } = await trialOf(bug, steps, { examined: { isQuick: true, unstable: new Set() } }, true)
    expect([records[1].isCutOff, broken?.id]).toEqual([true, id])
  }
)

it.each([
  ["correct", undefined],
  ["forget-back", "operator.end-state-matches"]
])("the controller %j, which applies less of an edit than in the first trials, violates %s", async (bug, id) => {
  const steps = [withSign("old"), withSign("new")]
  const { records } = await trialOf("skip-database", steps)
  expect((await trialOf(bug, steps, { reference: [records, records] })).broken?.id).toBe(id)
})
