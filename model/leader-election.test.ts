import { expect, it } from "vitest"
import { initialTransition, transition } from "xstate"
import { charts } from "#model/leader-election.ts"

const chart = charts["leader-election.lease"]
const commit = (revision, clock_ms, leaseTransitions, seconds) => ({
  type: revision === 1 ? "object.created" : "object.updated",
  revision,
  clock_ms,
  object: {
    metadata: { uid: "lease", resourceVersion: `${revision}` },
    spec: {
      holderIdentity: `holder-${leaseTransitions}`,
      leaseDurationSeconds: 15,
      leaseTransitions,
      renewTime: `2026-01-01T00:00:${seconds}Z`
    }
  }
})

it.each([
  ["00.900000", true],
  ["01.000000", false]
])("just after a late renewal from second 00.1 to %s, a takeover is allowed: %s", (seconds, isAllowed) => {
  const [absent] = initialTransition(chart, {})
  const [held] = transition(chart, absent, commit(1, 100, 0, "00.100000"))
  const [renewed] = transition(chart, held, commit(2, 20_000, 0, seconds))
  expect(renewed.can(commit(3, 21_000, 1, "21.000000"))).toBe(isAllowed)
})
