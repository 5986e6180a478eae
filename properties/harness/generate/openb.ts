/**
 * Turns a production workload into the input of a run. It takes tables of nodes and pods in the columns of openb
 * (Alibaba's cluster-trace-gpu-v2023), and ignores the columns that say what that cluster did, such as scheduled_time.
 *
 * A pod runs from its creation to its deletion time and succeeds. All times are divided by `speedup`.
 * Deviates: In an openb workload a share of a GPU takes a whole one, since extended resources are integers. Each node
 * holds 110 pods, the kubelet's default. Nodes are assigned to three zones in turn, since the table names none.
 */
import { snapshotCount_entries } from "#model/limits/etcd.ts"
import type { Operation } from "#model/events/operations.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { containerOf } from "#model/objects/programs.ts"
import { amount } from "#model/objects/quantity.ts"
import { core_ms, generateFaults, healed_ms } from "#harness/generate.ts"
import { withAbstractStore } from "#harness/generate/abstract-store.ts"
import { BadRow, type Layout, readTable, type Row, type Table } from "#harness/generate/openb-table.ts"
import type { RunInput, Topology, Worker } from "#harness/generate/run-input.ts"
import { withoutIdleComponents } from "#harness/generate/trimmed.ts"

export const gpuResource = "nvidia.com/gpu"
/** The label that NVIDIA's GPU feature discovery puts on nodes. */
export const modelLabel = "nvidia.com/gpu.product"

export { BadRow }

export interface Options {
  readonly seed: number
  /** Reads only the first N nodes. */
  readonly machines?: number
  /** Reads only the first N pods. */
  readonly pods?: number
  readonly speedup?: number
  readonly faults?: boolean
  /** Creates a Job for each row instead of a pod. */
  readonly asJobs?: boolean
  /** Runs etcd with raft, every component, and the default heartbeats. See `focused`. */
  readonly wholeCluster?: boolean
}

export interface Workload {
  readonly input: RunInput
  /** Pods that request more than any node has. They are created, and must stay Pending. */
  readonly neverFit: ReadonlyArray<string>
  /** What was assumed for columns that the table lacks. */
  readonly assumed: ReadonlyArray<string>
}

const times = ["creation_time", "deletion_time"]
const nodeLayout: Layout = {
  of: "nodes", required: ["sn", "cpu_milli", "memory_mib", "gpu", "model"], optional: [],
  numeric: ["cpu_milli", "memory_mib", "gpu"], limit: "workloadNodes"
}
/** openb's multigpu lists have only the required columns. */
const podLayout: Layout = {
  of: "pods", required: ["name", "cpu_milli", "memory_mib", "num_gpu", "gpu_milli"], optional: ["gpu_spec", ...times],
  numeric: ["cpu_milli", "memory_mib", "num_gpu", "gpu_milli", ...times], limit: "workloadPods"
}
const arrivalInterval_s = 1 // ASSUMED: for a table without times.
const lifetime_s = 60 // ASSUMED: for a table without times; long enough for pods to compete for nodes.

/** The name of a node or pod: an RFC 1123 label that no earlier row has. */
const nameIn = (row: Row, column: string, taken: Set<string>): string => {
  const text = row.text(column)
  if (text.length > 63 || !/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(text)) {
    throw row.bad(column, "at most 63 lower-case letters, digits and '-', beginning and ending with a letter or digit")
  }
  if (taken.has(text)) throw row.bad(column, "a name that no other row has")
  taken.add(text)
  return text
}

const zones = ["zone-a", "zone-b", "zone-c"] as const
const podsPerNode = "110" // kubelet --max-pods; kubelet/apis/config/v1beta1 defaults.go, v1.36
/** Names that the simulator uses for its own machines. */
const reserved = /^(cp-\d+|user|\d+)$/

const workerOf = (row: Row, i: number, taken: Set<string>): Worker => {
  const name = nameIn(row, "sn", taken)
  if (reserved.test(name)) throw row.bad("sn", "a name other than cp-<n>, user or a number, which are reserved")
  const gpus = row.integer("gpu")
  const model = row.text("model")
  if (gpus > 0 && !/^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/.test(model)) {
    throw row.bad("model", "the model of the node's GPUs")
  }
  const cpu = row.integer("cpu_milli")
  const memory = row.integer("memory_mib")
  return {
    name, zone: zones[i % zones.length]!,
    capacity: {
      cpu: `${cpu}m`, memory: `${memory}Mi`, pods: podsPerNode, ...(gpus === 0 ? {} : { [gpuResource]: String(gpus) })
    },
    ...(gpus === 0 ? {} : { labels: { [modelLabel]: model } })
  }
}

interface RecordedPod {
  readonly name: string
  readonly run_ms: number
  readonly spec: GivenPodSpec
  readonly created_s: number
}

const affinityOf = (models: ReadonlyArray<string>): Pick<GivenPodSpec, "affinity"> => models.length === 0 ? {} : {
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [
    { matchExpressions: [{ key: modelLabel, operator: "In", values: models }] }
  ] } } }
}

type Lifetime = readonly [created_s: number, deleted_s: number]

const lifetimeIn = (row: Row): Lifetime => {
  const [created_s, deleted_s] = [row.seconds("creation_time"), row.seconds("deletion_time")]
  if (deleted_s < created_s) throw row.bad("deletion_time", `a time that is not before creation_time (${created_s})`)
  return [created_s, deleted_s]
}

const podOf = (row: Row, [created_s, deleted_s]: Lifetime, speedup: number, taken: Set<string>): RecordedPod => {
  const share = row.integer("gpu_milli")
  if (share > 1000) throw row.bad("gpu_milli", "a share of one GPU, at most 1000 thousandths")
  const gpus = row.integer("num_gpu")
  if (gpus === 0 && share > 0) throw row.bad("num_gpu", "at least 1, since gpu_milli is not 0")
  const spec = row.text("gpu_spec")
  const models = spec === "" ? [] : spec.split("|").map((model) => model.trim())
  if (models.some((model) => model === "")) throw row.bad("gpu_spec", "models with one \"|\" between them")
  // Kubernetes requires the limit of an extended resource to equal its request.
  const gpuRequest = gpus === 0 ? {} : { [gpuResource]: String(gpus) }
  const run_ms = Math.max(1, Math.round((deleted_s - created_s) * 1000 / speedup))
  return {
    name: nameIn(row, "name", taken), created_s, run_ms,
    spec: {
      containers: [{
        name: "main",
        ...containerOf({ kind: "job", exitCode: 0, run_ms }),
        resources: {
          requests: { cpu: `${row.integer("cpu_milli")}m`, memory: `${row.integer("memory_mib")}Mi`, ...gpuRequest },
          ...(gpus === 0 ? {} : { limits: gpuRequest })
        }
      }],
      restartPolicy: "Never", ...affinityOf(models)
    }
  }
}

/** Whether the pod could run on the node if the node were empty. */
const fits = (spec: GivenPodSpec, worker: Worker): boolean => {
  const models = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms[0]
    ?.matchExpressions?.[0]?.values
  if (models !== undefined && !models.includes(worker.labels?.[modelLabel] ?? "")) return false
  return Object.entries(spec.containers[0]!.resources?.requests ?? {}).every(([resource, text]) =>
    amount(resource, String(text)) <= amount(resource, worker.capacity[resource] ?? "0"))
}

const readPods = (table: Table, { pods: limit, speedup = 1 }: Options) => {
  const { header: { columns, line }, rows } = readTable(table, podLayout, nodeLayout, limit)
  const [lacking, alsoLacking] = times.filter((column) => !columns.includes(column))
  if (lacking !== undefined && alsoLacking === undefined) {
    throw new BadRow({ file: table.file, line, column: lacking, found: columns.join(","),
      expected: "a header with both creation_time and deletion_time, or neither" })
  }
  const taken = new Set<string>()
  const recorded = rows.map((row, i) => podOf(row, lacking === undefined ? lifetimeIn(row)
    : [i * arrivalInterval_s, i * arrivalInterval_s + lifetime_s], speedup, taken))
  return { recorded, assumed: [
    ...lacking === undefined ? [] : [`no creation_time and deletion_time: assumed that pods arrive in row order, ${
      arrivalInterval_s} s apart, and run for ${lifetime_s} s${speedup === 1 ? "" : " (before --speedup)"}`],
    ...columns.includes("gpu_spec") ? [] : ["no gpu_spec: assumed that every pod accepts any GPU model"]
  ] }
}

const tail_ms = 120_000 // ASSUMED: time to schedule and start the last pods before the safety phase ends.
const faultEvery_ms = 60_000 // ASSUMED: about one fault a minute, within these bounds:
const faults_min = 25
const faults_max = 200

const nodeHeartbeat_s = 60 // ASSUMED: a grace period of five minutes.

/**
 * Nearly all the work of a large cluster is its heartbeats, and what etcd does for them.
 * Deviates: A workload's cluster has the abstract store and no idle components. Its nodes renew their Leases every 60 s
 * and become Unknown after 5 minutes, instead of 10 s and 50 s. `--whole-cluster` restores all that.
 */
const focused = (input: RunInput): RunInput =>
  withoutIdleComponents(withAbstractStore({ ...input, topology: { ...input.topology, nodeHeartbeat_s } }))

/** Throws BadRow or BadInput. */
export const openb = (nodes: Table, pods: Table, options: Options): Workload => {
  const speedup = options.speedup ?? 1
  const takenNodes = new Set<string>()
  const workers = readTable(nodes, nodeLayout, podLayout, options.machines).rows
    .map((row, i) => workerOf(row, i, takenNodes))
  const { assumed, recorded } = readPods(pods, options)
  // A cluster has thousands of nodes, but few different ones.
  const distinct = [...new Map(workers.map((one) => [JSON.stringify([one.capacity, one.labels]), one])).values()]
  const first_s = recorded.reduce((least, { created_s }) => Math.min(least, created_s), Infinity)
  const operations = recorded.map(({ name, spec, created_s }, i): Operation => ({
    id: i, name, at_ms: firstArrival_ms + Math.round((created_s - first_s) * 1000 / speedup),
    ...options.asJobs === true ? { type: "job.create", spec: { template: { spec } } } : { type: "pod.create", spec }
  })).sort((a, b) => a.at_ms - b.at_ms)
  const topology: Topology = { etcds: 3, apiServers: 2, schedulers: 2, controllerManagers: 2, workers,
    etcdSnapshotCount: snapshotCount_entries }
  const safety_ms = operations.at(-1)!.at_ms + tail_ms
  const limit = Math.min(faults_max, Math.max(faults_min, Math.round(safety_ms / faultEvery_ms)))
  const faults = options.faults === false ? []
    : generateFaults(options.seed, topology, operations.map(({ at_ms }) => at_ms), safety_ms, limit)
  // A pod that loses its node in the last fault starts again, and needs its whole run time.
  const longest_ms = recorded.reduce((most_ms, { run_ms }) => Math.max(most_ms, run_ms), 0)
  const input: RunInput = { seed: options.seed, topology, swarm: ["openb"], operations, persistentUsers: true, faults,
    choices: [], safety_ms, core_ms, healed_ms: healed_ms + longest_ms }
  return {
    input: options.wholeCluster === true ? input : focused(input),
    neverFit: recorded.filter(({ spec }) => !distinct.some((worker) => fits(spec, worker))).map(({ name }) => name),
    assumed
  }
}
/** The cluster boots before the first pod arrives. */
const firstArrival_ms = 10_000 // ASSUMED
