/** A snapshot as the application of a scenario or of a served session. */
import { plural } from "#harness/counts.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import { restoredIn } from "#harness/manifests/application/objects.ts"
import { isOfInput } from "#harness/manifests/snapshot/assumptions.ts"

export const snapshotCommand = "plimsoll record --snapshot --out cluster.ndjson.gz"

export interface PreparedSnapshot extends Prepared {
  /** What the snapshot cannot show. */
  readonly undecided: ReadonlyArray<string>
  readonly caveat: string | undefined
}

export const preparedSnapshot = (loaded: LoadedSnapshot): PreparedSnapshot => {
  const { assumptions, gaps, manifests, notes, topology, unmodelled } = loaded
  const restored = restoredIn(topology)
  const objects = manifests.map(({ object }) => object)
  const services = restored.filter(({ kind }) => kind === "Service")
  return {
    application: {
      topology,
      objects,
      // The selector of a Service may match pods that the snapshot lacks.
      uncheckedServices: gaps.some(({ about }) => about === "pods")
        ? services.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
        : []
    },
    sources: new Map(manifests.map((manifest) => [subjectOf(manifest.object), manifest])),
    notes: [
      `restored from a snapshot of ${plural(restored.length, "object")}`,
      ...notes,
      ...assumptions.map((assumption) => `assumed: ${assumption}`)
    ],
    notSimulated: [
      "requests to Services, and Kubernetes' own properties: no container runs in a cluster from a snapshot",
      ...[...unmodelled].map(([subject, why]) => `${subject}: ${why}`)
    ],
    undecided: gaps.map((gap) =>
      isOfInput(gap) ? `${gap.message}; ${snapshotCommand} takes a full snapshot` : gap.message
    ),
    caveat: loaded.caveat,
    warnings: [],
    kindsWithoutDefinition: [],
    waivers: [],
    providers: new Map()
  }
}
