import { expect, it } from "vitest"
import { initialTransition, transition } from "xstate"
import { charts } from "#model/controllers/stateful-set.ts"

const chart = charts["stateful-set.statefulSet"]
const version = (revision, status) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: {
    name: "db",
    namespace: "default",
    uid: "db",
    generation: 1,
    resourceVersion: `${revision}`,
    creationTimestamp: "2026-01-01T00:00:00Z"
  },
  spec: { replicas: 0 },
  status: { replicas: 0, ...status }
})

it.each([
  [2, true],
  [1, false]
])(
  "a first status with two revisions and observedGeneration %i may be a namesake's: %s",
  (observedGeneration, isAllowed) => {
    const previous = version(1, {})
    const object = version(2, { observedGeneration, currentRevision: "db-1", updateRevision: "db-2" })
    const [absent] = initialTransition(chart, {})
    const [created] = transition(chart, absent, {
      type: "object.created",
      resource: "statefulsets",
      entity: "db",
      key: "/registry/statefulsets/default/db",
      revision: 1,
      object: previous
    })
    expect(
      created.can({
        type: "object.updated",
        resource: "statefulsets",
        entity: "db",
        key: "/registry/statefulsets/default/db",
        revision: 2,
        object,
        previous
      })
    ).toBe(isAllowed)
  }
)
