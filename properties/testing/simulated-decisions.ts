/** The output of the simulated controllers for the input of a rule vector, by the name of the rule. */
import { Effect } from "effect"
import { Reconciliation } from "#impl/controllers/cron-job.ts"
import { censusOf } from "#impl/controllers/daemon-set.ts"
import { manage, roll } from "#impl/controllers/daemon-set/changes.ts"
import { Past } from "#impl/controllers/horizontal-pod-autoscaler/behavior.ts"
import { contradicts, highestOf, recommend } from "#impl/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { multiplied } from "#impl/controllers/horizontal-pod-autoscaler/totals.ts"
import { ownParts, Replicas } from "#impl/controllers/stateful-set.ts"
import { millisOf } from "#model/objects/time.ts"

const journal: any = { wrote: () => {} }
const nothing = (): Effect.Effect<void> => Effect.void

const statefulSetSync = ({ now, pods, statefulSet }: any): object => {
  const create: Record<string, string> = {}
  const deleted = new Set<string>()
  const sync: any = {
    acts: () => {},
    patch: nothing,
    make: (_: string, pod: any) => {
      create[pod.metadata.name] = pod.metadata.labels["controller-revision-hash"]
      return Effect.succeed({ ...pod, status: { phase: "Pending" } })
    },
    remove: (_: string, pod: any) => Effect.succeed(deleted.add(pod.metadata.name))
  }
  const claims: any = { areStale: () => false, createMissing: nothing, applyRetention: nothing }
  const input: any = { object: statefulSet, owned: pods, wall_ms: millisOf(now), parts: ownParts }
  const { template } = statefulSet.spec
  Effect.runSync(new Replicas(sync, input, claims, { name: "old", template }, { name: "new", template }, journal).run)
  return { create, delete: [...deleted].toSorted() }
}

const daemonSetSync = ({ daemonSet, hash, nodes, now, pods }: any): object => {
  const census = censusOf({ object: daemonSet, owned: pods, readFirst: nodes, wall_ms: millisOf(now) } as any, hash)
  const backingOff = new Set<string>()
  const managed = manage(census, (node) => !backingOff.has(node) && Boolean(backingOff.add(node)))
  const rolls = managed.create.length + managed.delete.length === 0 && daemonSet.spec.updateStrategy.type !== "OnDelete"
  const changes = rolls ? roll(census) : managed
  return { create: changes.create.toSorted(), delete: changes.delete.map(({ metadata }) => metadata.name).toSorted() }
}

const cronJobSync = ({ cronJob, jobs, now }: any): object => {
  let create: string | null = null
  const deleted: Array<string> = []
  const sync: any = {
    acts: () => {},
    write: (_: object, request: unknown) => request,
    make: (_: string, job: any) => {
      create = job.metadata.name
      return Effect.succeed(job)
    }
  }
  const client = { delete: (_: string, _namespace: string, name: string) => Effect.succeed(deleted.push(name)) }
  const input: any = { object: cronJob, owned: jobs, wall_ms: millisOf(now) }
  Effect.runSync(new Reconciliation(sync, input, { client, journal } as any).run())
  return { create, delete: deleted.toSorted() }
}

const recommendation = ({ autoscaler: { spec }, now, replicas, ...input }: any): number | null => {
  const observed = { ...input, spec, current: replicas, wall_ms: millisOf(now), contradicts, multiplied }
  const highest = highestOf(
    spec.metrics.map((metric: any) => recommend(metric, observed)),
    replicas
  )
  return highest !== undefined && "replicas" in highest ? highest.replicas : null
}

const normalization = ({ autoscaler: { spec }, now_ms, replicas, ...input }: any): number => {
  const past = new Past(-Infinity, replicas)
  for (const earlier of input.recommendations) past.stabilize(spec, earlier.at_ms, replicas, earlier.replicas)
  for (const change of input.changes) past.scaled(change.at_ms, change.replicas)
  return past.limit(spec, now_ms, replicas, past.stabilize(spec, now_ms, replicas, input.recommendation)).replicas
}

export const simulatedDecisions: Readonly<Record<string, (input: unknown) => unknown>> = {
  "stateful-set-sync": statefulSetSync,
  "daemon-set-sync": daemonSetSync,
  "cron-job-sync": cronJobSync,
  "autoscaler-recommendation": recommendation,
  "autoscaler-normalization": normalization
}
