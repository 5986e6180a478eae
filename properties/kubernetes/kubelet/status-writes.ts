/** Each pod status that a kubelet commits follows its rules, and none stays out of date. */
import type { Line } from "#model/events.ts"
import { specification } from "#model/kubelet/status/decision.ts"
import type { View, Write } from "#model/kubelet/status/view.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { mirrorKey } from "#model/objects/pod/static.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import { kubeletComponent, runtimeViewOf } from "#properties/kubernetes/kubelet/component.ts"
import { explained_ms, isPlain } from "#properties/kubernetes/kubelet/facts.ts"
import { syncInProgress } from "#properties/kubernetes/kubelet/exemptions.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { hasRefusedContainer } from "#properties/framework/obstacles/refusals.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import type { Property } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import type { Decision, Postponement } from "#properties/framework/specification/component.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { hasBeenOutdated } from "#properties/kubernetes/kubelet/outdated-mirrors.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms, postponementsOf } from "#properties/kubernetes/kubelet/waits/wait.ts"

const viewOf = (history: History, pod: Pod, versions: ReadonlyArray<Pod>): View => {
  // The containers of a static pod have its own uid, not that of its mirror pod.
  const uid = pod.metadata.annotations?.[mirrorKey] ?? pod.metadata.uid
  const images: Record<string, Array<string>> = {}
  for (const spec of new Set(versions.map((version) => version.spec))) {
    for (const { image, name } of [...containersOf(spec), ...(spec.ephemeralContainers ?? [])]) {
      if (images[name]?.includes(image) !== true) images[name] = [...(images[name] ?? []), image]
    }
  }
  return {
    pod,
    observedConditions: pod.status.conditions ?? [],
    images,
    ...runtimeViewOf(history, uid),
    isUndisturbed: history.faultFree.isSinceStart,
    areTimesKnown: history.faultFree.doClocksAgree,
    isWaiting: !isPlain(pod) || hasRefusedContainer(pod.spec),
    isStopping: history.part(Kubelets).worker(`kubelet/${pod.spec.nodeName}`, uid)?.state === "terminating"
  }
}

const decisionAt = (history: History, line: Line): Decision<View, Write> | undefined => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || writerOf(line) !== "kubelet") return undefined
  const { object: pod, previous } = change
  if (equal(pod.status, previous.status)) return undefined
  if (hasBeenOutdated(history, pod)) return undefined
  const versions = history.now.pods.versions(line.entity).flatMap(({ object }) => object ?? [])
  const view = viewOf(history, previous, versions)
  // The kubelet may have evaluated the readiness gates on an older version of the pod, or seen no conditions there.
  const mayBeOlder = pod.spec.readinessGates !== undefined || pod.status.conditions === undefined
  const older = mayBeOlder ? versions.toReversed() : []
  return {
    write: { type: "status.written", status: pod.status },
    subject: pod,
    isExact: older.length === 0,
    someView: (allows) =>
      allows(view) || older.some(({ status }) => allows({ ...view, observedConditions: status.conditions ?? [] }))
  }
}

const observer = (history: History): NodeObserver<View, Write> => {
  const runs = history.part(Runs)
  const waits = history.part(Waits)
  const waitsOf = (pod: Pod, work: string): ReadonlyArray<Postponement> => {
    const ofWorker = waits.ofWorker(pod)
    if (work !== "explanation") return postponementsOf(ofWorker)
    const { uid } = pod.metadata
    const changed_ms = Math.max(runs.changed_ms(uid), endOf_ms(ofWorker), history.now.pods.versions(uid).at(-1)!.at_ms)
    return [{ exemption: syncInProgress, until_ms: changed_ms + explained_ms }]
  }
  return {
    decisionAt: (line) => decisionAt(history, line),
    subjectsAt: ({ entity, event }) => {
      if (event.type.startsWith("podWorker.")) return [entity]
      return "podUid" in event ? [event.podUid] : []
    },
    viewOf: (_, pod) => viewOf(history, pod as Pod, [pod as Pod]),
    waits: (pod, { name }) => waitsOf(pod as Pod, name)
  }
}

const reporter = kubeletComponent<View, Write>(
  {
    decides: "status",
    specification,
    events: [
      "sandbox.created",
      "sandbox.stopped",
      "container.created",
      "container.started",
      "container.exited",
      "container.removed",
      "podWorker.terminating",
      "podWorker.terminated"
    ],
    outputs: ["pods.updated"],
    needs: [...Runs.needs, ...Kubelets.needs, "faults"]
  },
  observer
)

export const statusWrites: ReadonlyArray<Property> = [
  allowed(reporter, {
    id: "kubelet.pod-status-follows-containers",
    aliases: [
      "kubelet.container-status-matches-runtime",
      "kubelet.other-status-fields-preserved",
      "kubelet.initialized-condition-justified"
    ],
    says: "a pod's container statuses match the runtime's records, and its phase and conditions follow from them",
    conditions: { "status.written": "all" }
  }),
  prompt(reporter, {
    id: "kubelet.status-reported-promptly",
    says: "a pod's status follows its containers, its sandbox and its readiness gates within seconds",
    work: { report: "status.written" }
  }),
  settled(reporter, {
    id: "kubelet.container-statuses-converge",
    aliases: ["kubelet.pod-ip-converges", "kubelet.ready-condition-converges"],
    says: "at quiescence a pod's status gives its address, its readiness, each container's state and any reason to wait"
  })
]
