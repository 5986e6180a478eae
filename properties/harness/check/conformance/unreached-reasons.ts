/** Why a campaign does not take some transitions of the charts. The reasons are model-written, from the code. */

/** The groups of the published page, in its order. */
export const groups = {
  otherImplementations: "Allowed for other implementations",
  impossible: "Impossible with the simulator's faults",
  forbidden: "Prevented by a correct cluster",
  notGenerated: "Needs an action that is not generated",
  rare: "Needs a rare coincidence"
}

export interface Reason {
  readonly chart: string
  readonly group: keyof typeof groups
  readonly why: string
  /** As `Coverage.taken` names them, without the chart. */
  readonly transitions: ReadonlyArray<string>
}

const reason = (chart: string, group: Reason["group"], why: string, ...transitions: ReadonlyArray<string>): Reason =>
  ({ chart, group, why, transitions })

export const reasons: ReadonlyArray<Reason> = [
  reason("hardware.machine", "impossible",
    "Two faults that block opposite directions take the NIC down, so it is down or up between these states.",
    "nic.rxOnly --machine.nicChanged [becameTxOnly]--> nic.txOnly",
    "nic.txOnly --machine.nicChanged [becameRxOnly]--> nic.rxOnly"),
  reason("container-runtime.container", "otherImplementations",
    "The simulated runtime sends SIGKILL only to a container that still runs, and the container exits at once.",
    "killed --container.exited [endPrecedesKill]--> exited"),
  reason("kubelet.initialisation", "otherImplementations",
    "The simulated kubelet runs the init containers again in a new sandbox, but records only their first pass.",
    "initialising --initialisation.began [isInNewSandbox]--> initialising",
    "initialised --initialisation.began [isInNewSandbox]--> initialising"),
  reason("informer.reflector", "otherImplementations",
    "The simulated reflector always resumes after it fails to open a watch. client-go relists after most errors.",
    "disconnected --reflector.failed [needsList]--> listBackoff",
    "watchBackoff --reflector.failed [givesUpWatchInTime]--> listBackoff"),
  reason("informer.reflector", "otherImplementations",
    "The simulated reflector relists after every error in the stream. client-go resumes after some.",
    "watching --reflector.failed [canResume]--> watchBackoff"),
  reason("job.job", "otherImplementations",
    "The simulated controller writes SuccessCriteriaMet or FailureTarget first, and the final condition in a later " +
      "write. The API server also accepts both in one write.",
    ...["waiting", "suspended", "active"].flatMap((state) =>
      [`${state} --object.updated [isComplete]--> complete`, `${state} --object.updated [hasFailed]--> failed`])),
  reason("node-group.group", "otherImplementations",
    "The simulated autoscaler ignores further failures of a group during its back-off.",
    "backedOff --nodeGroup.failed--> backedOff"),
  reason("cloud-provider.group", "otherImplementations",
    "The simulated provider requests the missing instances in the step in which the group becomes short.",
    "short --instanceGroup.resized [asksForMore]--> short", "short --instanceGroup.resized [asksForNoMore]--> whole",
    "short --instanceGroup.lost--> short", "short --instanceGroup.shrank--> short"),
  reason("cloud-provider.route", "otherImplementations",
    "The provider records only a route that changes. The simulated controller names a route by its Node's UID, and " +
      "a Node's podCIDR never changes.",
    "there --route.created--> there")
]

const byName: ReadonlyMap<string, Reason> =
  new Map(reasons.flatMap((one) => one.transitions.map((transition) => [`${one.chart}  ${transition}`, one])))

/** `name`: as `Coverage.taken` gives it. */
export const reasonFor = (name: string): Reason | undefined => byName.get(name)
