/** Generates a built-in step with the kubectl command that it stands for, and a state in which to play both. */
import * as fc from "fast-check"
import { forms, type StepName } from "#harness/scenario/schema.ts"
import { shellWord } from "#harness/shell-word.ts"
import type { Application } from "#properties/testing/laws/inputs.ts"

export interface StepPair {
  /** These steps come first in both scenarios. */
  readonly before: ReadonlyArray<object>
  readonly builtIn: object
  readonly kubectl: string
}

type Kind = Application["kind"]
type Pair = readonly [body: unknown, command: string]

const targetOf = (kind: Kind): string => `${kind.toLowerCase()}/web`
const inContainer = (fields: object): object => ({
  spec: { template: { spec: { containers: [{ name: "main", ...fields }] } } }
})

const patchesFor = (kind: Kind): ReadonlyArray<readonly [target: string, patch: object]> => [
  [targetOf(kind), { spec: { replicas: 2 } }],
  [targetOf(kind), { spec: { replicas: -1 } }],
  [targetOf(kind), { spec: { selector: { matchLabels: { app: "other" } } } }],
  [targetOf(kind), inContainer({ resources: { limits: { memory: "512m" } } })],
  ["service/web", { spec: { ipFamilyPolicy: "RequireDualStack" } }],
  ["service/web", { spec: { ipFamilies: ["IPv6"] } }],
  ["service/web", { spec: { ipFamilyPolicy: "Both" } }],
  ["clusterrole/view", { metadata: { labels: { team: "shop" } } }]
]

const pairsByStep: Partial<Record<StepName, (kind: Kind) => ReadonlyArray<Pair>>> = {
  restart: (kind) => [[targetOf(kind), `rollout restart ${targetOf(kind)}`]],
  scale: (kind) =>
    [0, 2].map((replicas) => [{ target: targetOf(kind), replicas }, `scale ${targetOf(kind)} --replicas ${replicas}`]),
  setImage: (kind) =>
    ["web:2", "missing/web:2"].map((image) => [
      { target: targetOf(kind), image },
      `set image ${targetOf(kind)} main=${image}`
    ]),
  patch: (kind) =>
    patchesFor(kind).map(([target, patch]) => [
      { target, patch },
      `patch ${target} -p ${shellWord(JSON.stringify(patch))}`
    ]),
  delete: (kind) =>
    [targetOf(kind), "service/web", "clusterrole/view"].map((target) => [target, `delete ${target} --wait=false`]),
  wait: (kind) => [
    [{ target: targetOf(kind), for: "rollout", timeout: "2m" }, `rollout status ${targetOf(kind)} --timeout 2m`],
    [{ target: "service/web", for: "create", timeout: "5s" }, "wait service/web --for create --timeout 5s"]
  ],
  drain: () => [
    [
      { node: "node-a1", keepCordoned: true, timeout: "1m" },
      "drain node-a1 --ignore-daemonsets --delete-emptydir-data --force --timeout 1m"
    ]
  ],
  uncordon: () => [["node-a1", "uncordon node-a1"]],
  trigger: () => [["cronjob/report", "create job report-by-hand --from cronjob/report"]]
}

/** The other steps. A new step must be here or above, or the law fails. */
const withoutCommand: ReadonlyArray<string> = [
  "kubectl apply deletePod restartAll load avoid upgrade replaceNodes steer advance settle expect heal inject",
  "loseNode loseZone partition killContainers loseControlPlane loseRegistry"
].flatMap((names) => names.split(" "))

/** The states in which kubectl refuses one command or another. */
const statesOf = (kind: Kind): ReadonlyArray<ReadonlyArray<object>> => {
  const target = targetOf(kind)
  const patched = (spec: object): object => ({ patch: { target, patch: { spec } } })
  const slowRollout = [
    patched({ progressDeadlineSeconds: 5, template: { metadata: { annotations: { "plimsoll/startup": "30s" } } } }),
    { patch: { target, patch: inContainer({ readinessProbe: { httpGet: { port: 80 } } }) } }
  ]
  const ofKind =
    kind === "Deployment"
      ? [[patched({ paused: true })], slowRollout]
      : [[patched({ updateStrategy: { type: "OnDelete", rollingUpdate: null } })]]
  return [[], [{ delete: target }, { delete: "service/web" }, { delete: "cronjob/report" }], ...ofKind, ...ofKind]
}

/** The names of the steps that have a kubectl command. */
export const pairedSteps = (): ReadonlyArray<StepName> =>
  (Object.keys(forms) as ReadonlyArray<StepName>).filter((name) => {
    if (name in pairsByStep || withoutCommand.includes(name)) return name in pairsByStep
    throw new Error(`the step ${name} has no row in properties/testing/laws/step-pairs.ts`)
  })

export const stepPairs = (name: StepName, kind: Kind): fc.Arbitrary<StepPair> =>
  fc
    .tuple(fc.constantFrom(...statesOf(kind)), fc.constantFrom(...pairsByStep[name]!(kind)))
    .map(([before, [body, kubectl]]) => ({ before, builtIn: { [name]: body }, kubectl }))
