/**
 * Events, Endpoints and the ConfigMap kube-root-ca.crt cost much of a run's time, so its components write them only if
 * something reads them.
 */
import type { Script } from "#model/events/steps.ts"
import { identified, type UserProperty } from "#properties/framework/property.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { RunInput, Topology } from "#properties/harness/engine/generators/run-input.ts"

/** By kind. */
const writtenOnRequest: ReadonlyMap<string, string> = new Map([
  ["ConfigMap", "configmaps"],
  ["Endpoints", "endpoints"],
  ["Event", "events"]
])

/** Deviates: A run that serves no client has no certificate, so kube-root-ca.crt has an empty one. */
const emptyCertificate = "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n"

const serving = (topology: Topology, added: NonNullable<Topology["resources"]>): Topology => ({
  ...topology,
  resources: [...new Set([...(topology.resources ?? []), ...added])]
})

const withEvents = (topology: Topology): Topology => ({ ...serving(topology, ["endpoints", "events"]), events: true })

/** A snapshot has its cluster's own ConfigMaps. */
const withRootCertificate = (topology: Topology): Topology =>
  topology.snapshot === undefined
    ? { rootCertificate: emptyCertificate, ...serving(topology, ["configmaps"]) }
    : topology

type Selecting = Pick<Script, "expectations" | "steps">

const selectedResources = ({ expectations = [], steps }: Selecting): ReadonlyArray<string> =>
  [...expectations.map(({ expectation }) => expectation), ...steps].flatMap(
    // A kind may be qualified with its group.
    (one) => ("select" in one && writtenOnRequest.get(one.select.kind.split(".")[0]!)) || []
  )

/** For the row "Not checked" of a script that selects Events. */
export const unwrittenEvents = (script: Selecting): ReadonlyArray<string> =>
  selectedResources(script).includes("events")
    ? ["Events about volumes, autoscalers and evictions: Kubernetes writes them, and Plimsoll does not"]
    : []

/** Returns the same input if neither its script nor a property reads such a resource. */
export const withReadResources = (input: RunInput, properties: ReadonlyArray<UserProperty> = []): RunInput => {
  const { script, topology } = input
  const read = new Set<string>([
    ...(script === undefined ? [] : selectedResources(script)),
    ...properties.map(identified).flatMap((property) => [...needsOf(property), ...(property.optional ?? [])])
  ])
  let written = topology
  if (read.has("endpoints") || read.has("events")) written = withEvents(written)
  if (read.has("configmaps")) written = withRootCertificate(written)
  return written === topology ? input : { ...input, topology: written }
}
