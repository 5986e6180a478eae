/** Sessions about server-side apply. A request that must be refused names the version for which that is so. */
import * as fc from "fast-check"
import {
  container,
  type Fields,
  invalid,
  jsonPatch,
  kept,
  named,
  patch,
  podSpecWith,
  remove,
  type Sessions,
  workload
} from "#harness/generate/sessions/steps.ts"

const name = "applied"
const lastVersion = { uid: "{{last.metadata.uid}}", resourceVersion: "{{last.metadata.resourceVersion}}" }

const applyMap = (fieldManager: string, data: Fields, force: boolean, metadata: Fields = {}) =>
  patch("configmaps", name, named(name, { apiVersion: "v1", kind: "ConfigMap", data }, metadata), {
    type: "apply",
    fieldManager,
    force
  })

/** The last version does not have this value. */
const lacks = (key: string, value: string) =>
  invalid(
    patch(
      "configmaps",
      name,
      [
        { op: "test", path: "/metadata/resourceVersion", value: lastVersion.resourceVersion },
        { op: "test", path: `/data/${key}`, value }
      ],
      jsonPatch
    )
  )

const applySet = fc
  .record({
    fieldManager: fc.constantFrom("first", "second"),
    force: fc.boolean(),
    image: fc.constantFrom("web:1", "web:2"),
    names: fc.shuffledSubarray(["main", "side", "log"], { minLength: 1 })
  })
  .map(({ image, names, ...options }) => {
    const spec = podSpecWith({ containers: names.map((own) => container({ name: own, image })) })
    const set = { apiVersion: "apps/v1", kind: "ReplicaSet", ...workload(name, { replicas: 0 }, spec) }
    return patch("replicasets", name, set, { type: "apply", ...options })
  })

export const applySessions: Sessions = {
  "api.apply": () =>
    fc
      .array(applySet, { minLength: 3, maxLength: 6 })
      .map((ofLists) => [
        kept("last", applyMap("first", { shared: "1", dropped: "1" }, true)),
        invalid(applyMap("second", { shared: "2" }, false, lastVersion)),
        kept("last", applyMap("first", { shared: "1" }, true)),
        lacks("dropped", "1"),
        kept("last", applyMap("second", { shared: "2" }, true)),
        lacks("shared", "1"),
        invalid(applyMap("first", { shared: "1" }, false, lastVersion)),
        ...ofLists,
        remove("replicasets", name)
      ])
}
