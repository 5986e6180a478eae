/** Samples that generated runs rarely or never give, each made from one that they do give. */
import { edited } from "#harness/spec/decision-vectors/edits.ts"
import type { Sample } from "#harness/spec/decision-vectors/harvest.ts"
import { schedulerViews } from "#harness/spec/decision-vectors/scheduler-views.ts"
import type { Json, JsonObject } from "#harness/spec/shape.ts"

type Derive = (samples: ReadonlyArray<Sample>) => ReadonlyArray<Sample>

const withFields = (json: Json, fields: Readonly<Record<string, Json | undefined>>): Json =>
  Object.entries(fields).reduce<Json>((result, [path, value]) => edited(result, path.split("."), value)!, json)

/** The first sample with a write of that type, or with none, and with these fields changed. */
const changed =
  (type: string | undefined, fields: Readonly<Record<string, Json | undefined>>): Derive =>
  (samples) =>
    samples
      .filter(({ write }) => write?.["type"] === type)
      .slice(0, 1)
      .map((sample) => withFields(sample as Json, fields) as Sample)

/** The owner adopts, and releases, a pod like one that it has created. */
const claims: Derive = (samples) => {
  const creation = samples.find(({ write }) => write?.["type"] === "pod.created")
  if (creation === undefined) return []
  const pod = creation.write!["pod"] as JsonObject
  const orphan = withFields(pod, { "metadata.ownerReferences": undefined, "metadata.finalizers": undefined })
  const [stray, released] = [pod, orphan].map((one) => withFields(one, { "metadata.labels": undefined })) as [
    Json,
    Json
  ]
  return [
    withFields(creation as Json, {
      "view.cached.orphans": [orphan],
      "view.sync.hasConfirmedOwner": true,
      write: { type: "pod.adopted", previous: orphan, pod }
    }),
    withFields(creation as Json, {
      "view.cached.unselected": [stray],
      write: { type: "pod.released", previous: stray, pod: released }
    })
  ] as unknown as ReadonlyArray<Sample>
}

/** A client has marked a running pod for a deletion that it never made. */
const staleMark: Derive = (samples) => {
  const mark = { type: "DisruptionTarget", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" }
  const fields = {
    "view.pod.metadata.deletionTimestamp": undefined,
    "view.pod.status.phase": "Running",
    "view.pod.status.conditions": [mark]
  }
  const reset = (status: string): Json => ({
    type: "condition.reset",
    condition: { ...mark, status, lastTransitionTime: "2026-01-01T00:03:00Z" }
  })
  return [undefined, reset("False"), reset("True")].flatMap((write) =>
    changed(undefined, { ...fields, write })(samples)
  )
}

/** Another slice already has the endpoints of a new one. An update may add them too. */
const duplicateEndpoints: Derive = (samples) => {
  const creation = samples.find(
    ({ write }) => write?.["verb"] === "create" && (write["slice"] as JsonObject)["endpoints"]
  )
  if (creation === undefined) return []
  const slice = creation.write!["slice"]!
  const other = withFields(slice, { "metadata.name": "other" })
  const empty = withFields(slice, { endpoints: null })
  return [
    withFields(creation as Json, { "view.slices": [other], "view.endpoints_max": undefined }),
    withFields(creation as Json, { "view.slices": [empty, other], "write.verb": "update" })
  ] as unknown as ReadonlyArray<Sample>
}

/** A slice's endpoints have hints, with and without a Service that asks for them. */
const withHints: Derive = (samples) =>
  ["create", "update"].flatMap((verb) => {
    const endpointsOf = ({ write }: Sample): ReadonlyArray<JsonObject> =>
      ((write?.["slice"] as JsonObject | undefined)?.["endpoints"] ?? []) as ReadonlyArray<JsonObject>
    const sample = samples.find((one) => one.write?.["verb"] === verb && endpointsOf(one).length > 0)
    if (sample === undefined) return []
    const hinted = endpointsOf(sample).map((one) => ({ ...one, hints: { forZones: [{ name: one["zone"] ?? "a" }] } }))
    return [undefined, "PreferSameZone"].map((distribution) =>
      withFields(sample as Json, {
        "write.slice.endpoints": hinted,
        "view.service.spec.trafficDistribution": distribution
      })
    ) as unknown as ReadonlyArray<Sample>
  })

/** Each small cluster, by itself and with the choice of each of its nodes. */
const smallClusters: Derive = () =>
  schedulerViews().flatMap(({ name, view }) => {
    const { nodes } = view["cluster"] as {
      readonly nodes: ReadonlyArray<{ readonly metadata: { readonly name: string } }>
    }
    const type = name.startsWith("scheduler-filter") ? "pod.bound" : "node.preferred"
    return [{ view }, ...nodes.map(({ metadata }) => ({ view, write: { type, node: metadata.name } }))]
  })

const derivations: Readonly<Record<string, ReadonlyArray<Derive>>> = {
  "disruption-controller-stale-conditions": [staleMark],
  "endpointslice-controller": [duplicateEndpoints, withHints],
  scheduler: [smallClusters],
  "job-controller": [claims, changed(undefined, { "view.cached.owner.spec.managedBy": "example.com/queue" })],
  "replicaset-controller": [claims],
  "replication-controller": [claims]
}

export const rareSamples = (name: string, samples: ReadonlyArray<Sample>): ReadonlyArray<Sample> =>
  (derivations[name] ?? []).flatMap((derive) => derive(samples))
