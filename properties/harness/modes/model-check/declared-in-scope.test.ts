/** The properties of `always`, `sometimes`, `eventually` and `leadsTo` in a user's scope. */
import { expect, it } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

/** The controller turns a lamp on. With `blinks`, it turns it off again, without end. */
const moduleOf = (property, blinks) => `
import { always, eventually, leadsTo, sometimes } from "plimsoll"
import { controller, customResource } from "plimsoll/model/composition/design.ts"
import { emit, setup } from "xstate"

const lamps = customResource("Lamp.example.com")
const toggled = (lamp) => ({ ...lamp, spec: { on: !lamp.spec.on } })
const toggle = emit(({ event: { lamp } }) => ({ type: "update", target: lamp, object: toggled(lamp) }))
const chart = setup({ actions: { toggle } }).createMachine({ on: { due: { actions: "toggle" } } })
const events = (_, lamp) => (lamp.spec.on && !${blinks} ? [] : [{ type: "due", lamp }])
const about = { id: "claim", says: "it is true", each: "lamps.example.com" }

export const scope = {
  name: "lamp", says: "a lamp", sequences: [], properties: [${property}],
  objects: [lamps.object({ name: "main", spec: { on: false } })],
  movers: [controller({ name: "switch", of: lamps, chart, events })]
}`

const endsOn = "eventually({ ...about, check: (lamp) => lamp.spec.on })"
const updates = 'each: "lamps.example.com.updated"'

it.each([
  [endsOn, false, 0, /^held/m],
  [endsOn, true, 5, /claim is undecided, because the writes of the scope lamp may never end/],
  ["eventually({ ...about, check: (lamp) => !lamp.spec.on })", false, 2, /Simulator +confirmed/],
  ["leadsTo({ ...about, within_ms: 1, while: (lamp) => !lamp.spec.on })", false, 0, /^held/m],
  ["leadsTo({ ...about, within_ms: 1, while: (lamp) => lamp.spec.on })", false, 2, /Simulator +confirmed/],
  [`always({ ...about, ${updates}, check: (_, { previous }) => !previous.spec.on })`, false, 0, /^held/m],
  [`always({ ...about, ${updates}, check: (_, { previous }) => !previous.spec.on })`, true, 1, /Simulator +confirmed/],
  ["always({ ...about, check: (_, context) => !context.previous })", false, 64, /"each" must name a change/],
  ["always({ ...about, check: (_, { at_ms }) => at_ms < 5 })", false, 64, /claim reads at_ms/],
  ['always({ ...about, each: "bulbs.example.com", check: () => true })', false, 64, /is about bulbs.example.com/],
  ["sometimes({ ...about, while: (lamp) => lamp.spec.on })", false, 0, /held +sometimes +claim/],
  [`sometimes({ ...about, ${updates}, while: (lamp) => !lamp.spec.on })`, true, 0, /held +sometimes +claim/],
  [`sometimes({ ...about, ${updates}, while: (lamp) => !lamp.spec.on })`, false, 5, /no reachable state of the scope/]
])("%s, with blinks %s", async (property, blinks, status, text) => {
  enterFileTree({ "lamp.ts": moduleOf(property, blinks) })
  const ended = await inProcess("model-check", "--file", "lamp.ts")
  expect(ended.stdout + ended.stderr).toMatch(text)
  expect(ended.status).toBe(status)
})
