/**
 * The format of scenario files. docs/reference/scenarios.md explains it, and docs/scenario.schema.json is made from it.
 *
 * To add a step, write its schema in model/events/steps.ts, and its effect in run/script/. Register it in
 * run/script/narration.ts, in run/script.ts and here, and name it in the manual.
 */
import { Schema } from "effect"
import { platformNames } from "#properties/application/forecast/platforms.ts"
import { Duration, Expectation, Selection } from "#model/events/expectation.ts"
import { Fault } from "#model/events/faults.ts"
import { Accepted, requirementNames, type Step, Turn } from "#model/events/steps.ts"
import { ClusterDescription, Release, Quantity } from "#harness/manifests/cluster-description/schema.ts"
import { ControllerFault } from "#harness/scenario/controller-faults.ts"
import { HelmCommand, HelmRelease } from "#model/events/helm.ts"
import { FileDigest } from "#harness/files/digests.ts"

const optional = Schema.optionalKey
const described = <S extends Schema.Top>(description: string, schema: S) => schema.annotate({ description })
const Text = Schema.String.check(Schema.isMinLength(1))
const Texts = Schema.Array(Text)
const Flag = optional(Schema.Boolean)
const Mapping = Schema.Record(Schema.String, Schema.Unknown)
const Source = Schema.Union([Text, Mapping])
const Sources = Schema.Union([Source, Schema.Array(Source)])

const Reference = Schema.String.check(Schema.isPattern(/^[^/]+\/[^/]+$/u, { expected: "KIND/NAME, as deployment/web" }))
const target = { target: Reference, namespace: optional(Text) }
const onNode = { onNode: optional(Text) }
const selecting =
  { target: optional(Reference), namespace: optional(Text), select: optional(Selection), optional: Flag }
const References = Schema.Union([Reference, Schema.Array(Reference).check(Schema.isMinLength(1))])
const affecting = { mustAffect: Flag }
const node = { node: optional(Text), nodeOf: optional(References), namespace: optional(Text), ...affecting }
const lasting = { for: optional(Duration) }
const timed = { atWrite: optional(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))) }
const blocking = { background: Flag, timeout: optional(Duration) }

/** A fault of the simulator without the fields that the player sets, and with `for` as its duration. */
export const rawFaults = new Map(Fault.members.map(({ fields }) => {
  const { at_ms: _at, duration_ms, id: _id, upon: _upon, ...own } =
    fields as Readonly<Record<string, Schema.Codec<unknown>>>
  const type = fields.type.schema.literal
  const schema = Schema.Struct({ ...own, type: Schema.Literal(type), ...duration_ms && lasting, ...timed })
  return [type as string, schema as unknown as Schema.Codec<unknown>] as const
}))

/** `short` is the field that the step's value stands for if it is no mapping. */
const form = <const Fields extends Schema.Struct.Fields>(description: string, fields: Fields, short?: keyof Fields) =>
  ({ description, fields: Schema.Struct(fields), short })

export const forms = {
  kubectl: form("Runs your kubectl against the cluster, without a shell. `stdin` is a text, an object or a list of "
    + "objects. Both `timeout` and the command's own --timeout apply. Without either, the limit is 30 s for wait, "
    + "5 min for replace --force, 1 min for --watch, and otherwise 15 min after the last new line of output. "
    + "A timeout is a failure, except for --watch", {
    command: Text, stdin: optional(Sources), fails: Flag, prints: optional(Schema.Union([Text, Texts])),
    timeout: optional(Duration)
  }, "command"),
  apply: form("kubectl apply, by default of the scenario's manifests. `recreate: job/NAME` runs that Job again, and "
    + "`prune: true` makes the step an upgrade",
    { manifests: optional(Sources), prune: Flag, helm: optional(HelmCommand), recreate: optional(Reference),
      namespace: optional(Text), version: optional(Schema.Literals(["old", "new"])) }, "manifests"),
  patch: form("kubectl patch", { ...target, ...onNode, patch: Schema.Union([Mapping, Schema.Array(Mapping)]),
    subresource: optional(Schema.Literals(["resize", "status"])),
    type: optional(Schema.Literals(["strategic", "merge", "json"])) }),
  delete: form("kubectl delete --wait=false",
    { ...target, ...onNode, force: Flag, cascade: optional(Schema.Literals(["background", "foreground", "orphan"])) },
    "target"),
  deletePod: form("Deletes one pod of a workload", { ...target, ...affecting }, "target"),
  restart: form("kubectl rollout restart", { ...target, ...affecting }, "target"),
  restartAll: form("Deletes the pods of all workloads at once", {}),
  setImage: form("kubectl set image; rolled back after `for`",
    { ...target, container: optional(Text), image: Text, ...lasting, ...affecting }),
  scale: form("kubectl scale; scaled back after `for`",
    { ...target, replicas: Schema.Int.check(Schema.isGreaterThanOrEqualTo(0)), ...lasting, ...affecting }),
  load: form("Sets the totals that the workload's HPA reads. `metrics: { queue: 30 }` is for Pods, Object and External "
    + "metrics (default: `1m`), and `null` removes the value",
    { ...target, cpu: optional(Quantity), memory: optional(Quantity),
      metrics: optional(Schema.Record(Schema.String, Schema.NullOr(Quantity))), ...affecting }),
  trigger: form("kubectl create job --from cronjob/NAME", target, "target"),
  drain: form("kubectl drain --ignore-daemonsets --delete-emptydir-data --force, then uncordon. It fails at the "
    + "timeout (default: the deadline of check -f). With `background: true` the next step begins at once",
  { ...node, keepCordoned: Flag, ...blocking }, "node"),
  avoid: form("Taints the node with PreferNoSchedule, so new pods go to another node if one fits", node, "node"),
  uncordon: form("kubectl uncordon", { node: Text }, "node"),
  upgrade: form("Drains, reboots and uncordons nodes in turn (default: all)",
    { nodes: optional(Texts), ...blocking, ...affecting }, "nodes"),
  replaceNodes: form("For a snapshot: drains nodes and replaces them (default: all, one at a time, one surge node). "
    + "With `platform: auto`, each Node selects its platform. With `force`, a pod that blocks a drain is deleted", {
    nodes: optional(Texts), surge: optional(Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))),
    parallel: optional(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))), force: Flag,
    platform: optional(Schema.Literals(["auto", "none", ...platformNames]))
  }, "nodes"),
  loseNode: form("The node loses power", { ...node, ...lasting, ...timed }, "node"),
  loseZone: form("Every node of the zone loses power",
    { zone: optional(Text), zoneOf: optional(References), namespace: optional(Text), ...lasting, ...affecting,
      ...timed }, "zone"),
  partition: form("The node is cut off from the network", { ...node, ...lasting, ...timed }, "node"),
  killContainers: form("All containers on the node are killed", { ...node, ...timed }, "node"),
  loseControlPlane: form("The control plane is unreachable", { ...lasting, ...timed }, "for"),
  loseRegistry: form("The image registry is down", { ...lasting, ...timed }, "for"),
  heal: form("Ends every fault", {}),
  steer: form("The components of these workloads write in this order; model-check -f writes such steps",
    { targets: Schema.Array(Reference), namespace: optional(Text), turns: Schema.Array(Turn), ignoresLoad: Flag }),
  advance: form("Lets simulated time pass", { by: Duration }, "by"),
  settle: form("Waits until the application has recovered on the nodes that are up, at most until the deadline of "
    + "check -f. It never fails", {}),
  wait: form("Needs `target` or `select`. Waits for a CEL expression (`until`), or `for` one of rollout, "
    + "condition=TYPE[=STATUS], create and delete. It fails at the timeout (default: 5m)", {
    ...selecting, until: optional(Text), timeout: optional(Duration),
    for: optional(Schema.String.annotate({ examples: ["rollout", "condition=Available", "create", "delete"] }))
  }),
  expect: form("Needs `target` or `select`. Fails unless the CEL expression is true now", { ...selecting, that: Text })
} satisfies Record<Exclude<Step["type"], "inject" | "request">, unknown>
export type StepName = keyof typeof forms
export type Body<Name extends StepName> = typeof forms[Name]["fields"]["Type"]

export const Settings = Schema.Struct({
  directory: optional(described("The directory to which the other paths are relative (default: this file's)", Text)),
  cluster: optional(described("A cluster description, or the path of one (default: 6 nodes in 3 zones)",
    Schema.Union([Text, ClusterDescription]))),
  kubernetes: optional(Release).annotateKey(
    { description: "The release of Kubernetes (default: that of the cluster or its Nodes, or 1.36)" }),
  namespace: optional(described("The namespace of objects that name none (default: default)", Text)),
  manifests: optional(described(
    "Applied before the first step: paths relative to this file, or objects. Or the paths of a snapshot", Sources)),
  copiedFrom: optional(described("The files that a saved scenario has copied. It is refused once one is edited",
    Schema.Array(FileDigest))),
  covers: optional(described("What a snapshot was asked for, as with --covers", Texts)),
  gitops: optional(described("Follow the releases of Flux, Argo CD or helmfile that the manifests declare",
    Schema.Struct({
      sources: optional(described("Paths by URL or name, as with --source", Schema.Record(Schema.String, Text))),
      environment: optional(described("The environment of a helmfile, as with --environment", Text)),
      destination: optional(described("The cluster whose releases are deployed, as with --destination", Text)),
      releases: optional(described("Deploy only these, their users and what they need (default: all)", Texts)),
      notRendered: optional(described("Releases whose absence does not make the verdict inconclusive", Texts))
    }))),
  from: optional(described("The old version, which is deployed first: paths, or a git revision of the manifests",
    Schema.Union([Text, Texts]))),
  allow: optional(described("What the rendering may fetch or run, as with --allow", Text)),
  values: optional(described("Files of values for the Helm charts among the manifests", Texts)),
  set: optional(described("KEY=VALUE for those charts, as in helm --set", Texts)),
  release: optional(described("The name of their release (default: release-name)", Text)),
  helm: optional(described("true: Helm deploys the chart among the manifests. Or its requests, from check -f",
    Schema.Union([Schema.Boolean, HelmRelease]))),
  helmTimeout: optional(described("Simulated seconds that Helm waits for a hook (default: 300)", Schema.Finite)),
  requirements: optional(described("Outages that violate the scenario, as with --expect",
    Schema.Array(Schema.Literals(requirementNames)))),
  expectations: optional(described("CEL expressions that are checked throughout", Schema.Array(Expectation))),
  properties: optional(described("The path of a file of expectations, or of a module of properties", Text)),
  allProperties: optional(described("Also check Kubernetes' own properties and the statecharts", Schema.Boolean)),
  only: optional(described("Check only these properties: ids, or prefixes with a final *", Texts)),
  skip: optional(described("Do not check these properties", Texts)),
  accepted: optional(described(
    "Known violations, each with `property` and `object`. The run ignores them and their consequences",
    Schema.Array(Accepted))),
  controllerFaults: optional(described("For `check -f FILE -- COMMAND`: inject these faults, and enumerate none",
    Schema.Array(ControllerFault))),
  foundWith: optional(described("Has no effect. Releases up to 0.11.0 wrote it", Text)),
  seed: optional(described("Determines the timing (default: 1)", Schema.Int))
})

/** A file, with its steps still to be decoded. */
export const ScenarioFile = Schema.Struct({ ...Settings.fields, steps: optional(Schema.Array(Schema.Unknown)) })

type ShortOf<Name extends StepName> = Body<Name>[keyof Body<Name>]
/** A scenario as an object, for `scenario()`. */
export type ScenarioObject = typeof Settings.Type & {
  readonly steps?: ReadonlyArray<StepName | { readonly inject: Readonly<Record<string, unknown>> }
    | { [Name in StepName]: { readonly [Key in Name]: Body<Name> | ShortOf<Name> } }[StepName]>
}

/** The JSON Schema of a scenario file. */
export const jsonSchema = (): object => {
  const all = Object.entries(forms)
  const needsNoValue = ({ fields }: { readonly fields: typeof forms[StepName]["fields"] }): boolean =>
    Schema.is(fields)({})
  const steps = all.map(([name, { description, fields, short }]) => {
    const field = (fields.fields as Schema.Struct.Fields)[String(short)]
    const long = Object.keys(fields.fields).length === 0 ? Mapping.check(Schema.isMaxProperties(0)) : fields
    const values = [...field === undefined ? [] : [field], long, ...needsNoValue({ fields }) ? [Schema.Null] : []]
    const text = field === undefined ? description : `${description}. Its short form sets \`${String(short)}\``
    return [name, optional(described(text, Schema.Union(values)))]
  })
  const inject = optional(described("Injects any fault of the simulator", Schema.Union([...rawFaults.values()])))
  const step = Schema.Union([Schema.Literals(all.flatMap(([name, one]) => needsNoValue(one) ? name : [])),
    Schema.Struct({ ...Object.fromEntries(steps), inject })
      .check(Schema.isMinProperties(1), Schema.isMaxProperties(1))])
  const { definitions, schema } = Schema.toJsonSchemaDocument(
    Schema.Struct({ ...Settings.fields, steps: optional(described("Played in order", Schema.Array(step))) }),
    { onExcessProperty: "error" })
  return { $schema: "https://json-schema.org/draft/2020-12/schema", title: "Plimsoll scenario", ...schema,
    ...Object.keys(definitions).length > 0 && { $defs: definitions } }
}
