/** Reads a scenario's `load` step. */
import type { StepOf, Target } from "#model/events/steps.ts"
import { amount, quantity } from "#model/objects/quantity.ts"
import { badInputAt, childOf, type Located } from "#harness/files/documents.ts"
import { customMetricsOf } from "#harness/manifests/application/loads.ts"
import { autoscalerOf } from "#harness/manifests/application/objects.ts"
import { oneOf, type Scope } from "#harness/scenario/names.ts"
import type { forms } from "#harness/scenario/schema.ts"

type Body = typeof forms.load.fields.Type

/** The names of the Pods, Object and External metrics, in every version of the target's autoscaler. */
const metricNamesOf = ({ kind, name, namespace }: Target, { objects, upgrade }: Scope): ReadonlyArray<string> => {
  const workload = { apiVersion: "", kind, metadata: { name, namespace } }
  return [...objects, ...(upgrade?.to ?? [])]
    .flatMap((object) => customMetricsOf(autoscalerOf(workload, [object])))
    .map((metric) => metric.name)
}

/** Throws BadInput. */
export const loadStep = (at: Located, { cpu, memory, metrics }: Body, target: Target, scope: Scope): StepOf<"load"> => {
  if ((cpu ?? memory ?? metrics) === undefined) throw badInputAt(at, [], 'load needs "cpu", "memory" or "metrics"')
  const known = metricNamesOf(target, scope)
  const totals = Object.entries(metrics ?? {}).map(([name, total]) => {
    // Without a known name, an operator or a `patch` step may still supply the metric.
    if (known.length > 0) oneOf(childOf(at, "metrics", name), "metric", name, known)
    return [name, total === null ? null : String(total)]
  })
  return {
    type: "load",
    target,
    cpu_m: amount("cpu", String(cpu ?? 0)),
    ...(memory !== undefined && { memory_mib: quantity(String(memory)) / 2 ** 20 }),
    ...(totals.length > 0 && { metrics: Object.fromEntries(totals) })
  }
}
