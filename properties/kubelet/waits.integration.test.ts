/** The matrix of waits in both directions: a kubelet may wait, and may not idle once its wait has ended. */
import { Duration, Effect } from "effect"
import { expect, it } from "vitest"
import type { Awaited, Parts } from "#impl/kubelet/parts.ts"
import { judging } from "#properties/harness/engine/mode/checks.ts"
import { run } from "#properties/harness/engine/run.ts"
import { cells, inputOf, rows } from "#properties/testing/wait-matrix.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const { options } = judging()
const minute_ms = 60_000

it.each(sampleOf(cells, 7))("the wait $wait holds with the event $event", ({ input }) => {
  const { broken, verdict } = run(input, options)
  expect(broken?.message).toBeUndefined()
  expect(verdict).toBe("held")
})

/** The kubelet idles for a minute after each wait of this kind that has taken any time. */
const idlingAfter =
  (kind: Awaited): Parts["awaits"] =>
  (awaited, wait) =>
    Effect.gen(function* () {
      const [duration, result] = yield* Effect.timed(wait)
      if (awaited === kind && Duration.toMillis(duration) > 0) yield* Effect.sleep(minute_ms)
      return result
    })

const missedDeadlines: Readonly<Record<string, string>> = {
  "post-start": "kubelet.status-reported-promptly",
  "sidecar-post-start": "kubelet.container-started-promptly",
  "static-post-start": "kubelet.mirror-pod-running-promptly",
  "pre-stop": "kubelet.pod-handled-promptly",
  "pre-stop-for-probe": "kubelet.liveness-failure-kills",
  stop: "kubelet.pod-handled-promptly",
  "stop-for-probe": "kubelet.container-started-promptly",
  "stop-for-image": "kubelet.status-reported-promptly",
  pull: "kubelet.container-started-promptly",
  mount: "kubelet.container-started-promptly",
  preemption: "kubelet.static-pods-start-without-api",
  predecessor: "kubelet.static-pods-start-without-api"
}

it.each(Object.entries(rows))("a kubelet that idles for a minute after the wait %s misses a deadline", (name, row) => {
  const properties = options.properties.filter(({ id }) => id === missedDeadlines[name])
  const input = { ...inputOf(row), safety_ms: 240_000 }
  const { broken } = run(input, { properties, parts: { kubelet: { awaits: idlingAfter(row.awaited) } } })
  expect(broken).toMatchObject({ id: missedDeadlines[name] })
})
