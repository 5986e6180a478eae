/** Why a campaign does not take some transitions of the charts. The reasons are model-written, from the code. */

/** The groups of the published page, in its order. */
export const groups = {
  otherImplementations: "Allowed for other implementations",
  impossible: "Impossible with the simulator's faults",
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
    "there --route.created--> there"),
  reason("container-runtime.container", "otherImplementations",
    "The simulated runtime records SIGKILL and the container's exit in one step.",
    "killed --process.crashed--> killed",
    "killed --process.stopped--> killed"),
  reason("container-runtime.image", "rare",
    "The runtime must remove an image that it has not pulled since its last start.",
    "absent --image.removed--> absent"),
  reason("container-runtime.image", "rare",
    "A pull must begin while the removal of the same image is written to the disk.",
    "pulling --image.removed--> pulling"),
  reason("kubelet.container", "rare",
    "A container must start and exit while the kubelet cannot reach the runtime.",
    "imageBackOff --containerStatus.found [foundOver]--> exited",
    "exited --containerStatus.found [foundOver]--> exited",
    "crashLoopBackOff --containerStatus.found [foundOver]--> exited"),
  reason("kubelet.container", "rare",
    "A static pod's manifest must be removed while its container is in CrashLoopBackOff.",
    "crashLoopBackOff --containerStatus.forgotten--> waiting"),
  reason("etcd.raft", "rare",
    "A pre-candidate that has not voted in its term must get a late vote request for that term.",
    "preCandidate --vote.granted [hasItsVoteLeft]--> preCandidate"),
  reason("etcd.member", "rare",
    "A power loss must tear a write, and the member must exit again while it recovers from that.",
    "torn --process.crashed--> down",
    "torn --process.stopped--> down"),
  reason("etcd.watch", "rare",
    "A member that serves a watch must install a snapshot in which the watch's next revision is compacted.",
    "live --etcdWatch.canceled [isCompacted]--> canceled"),
  reason("etcd.snapshot", "rare",
    "The leader must send a snapshot to a lagging member while it writes one of its own.",
    "taken --snapshot.sent [reachesLog]--> taken"),
  reason("informer.reflector", "rare",
    "A list that asks for a minimum resourceVersion must time out, or find that version compacted.",
    "listing --reflector.failed [lostHistory]--> listBackoff"),
  reason("controller.sync", "rare",
    "A write must fail in a sync that planned no status update, and the status write that reports it must fail " +
      "too.",
    "working.plain --sync.failed [reportsFailures]--> retrying"),
  reason("controller-manager.process", "rare",
    "The process must exit before its first task, which runs in the instant in which it starts.",
    "starting --process.crashed--> ended",
    "starting --process.stopped--> ended"),
  reason("cloud-controller-manager.process", "rare",
    "The process must exit before its first task, which runs in the instant in which it starts.",
    "ended --process.crashed--> ended",
    "ended --process.stopped--> ended"),
  reason("attach-detach.volumeAttachment", "notGenerated",
    "A user must remove the attacher's finalizer from an attached VolumeAttachment.",
    "attached --object.deleted [isRemovedAtOnce]--> removed"),
  reason("cloud-node-lifecycle.node", "rare",
    "The controller must find an instance missing again, without an outcome for its first deletion of the Node.",
    "missed --cloudNode.missed--> missed"),
  reason("node-lifecycle.nodeHealth", "rare",
    "Ready must become Unknown by a write that the controller does not know as its own, such as a former " +
      "leader's.",
    "ready.neverPosted --nodeHealth.observed [isReadyUnknown]--> ready.unknown",
    "ready.ready --nodeHealth.observed [isReadyUnknown]--> ready.unknown",
    "ready.notReady --nodeHealth.observed [isReadyUnknown]--> ready.unknown"),
  reason("node-lifecycle.nodeHealth", "rare",
    "A Node must become ready again while the controller marks its pods as not ready.",
    "ready.ready --nodeHealth.podsMarked [marksLate]--> ready.ready"),
  reason("node-lifecycle.zone", "rare",
    "A Node must be due for its taint before the controller has first computed the state of its zone.",
    "initial --zone.tokenTaken [hasToken]--> initial"),
  reason("route.node", "rare",
    "A Node must be re-created under its name, and the cloud must fail to delete the old route before the " +
      "controller creates the new one.",
    "routed --nodeRoute.created--> routed",
    "routed --nodeRoute.failed--> unrouted"),
  reason("node-network.connection", "notGenerated",
    "A client must address a pod of a headless Service. Generated traffic goes to cluster IPs, node ports and " +
      "load balancers.",
    "sent --connection.arrived [isBackend]--> arrived"),
  reason("node-network.connection", "rare",
    "On a slow link, the refusal of the first SYN must arrive after a retransmission was routed to a backend.",
    "routed --connection.refused [isToFirst]--> refused",
    "arrived --connection.refused [isToFirst]--> refused"),
  reason("node-network.connection", "rare",
    "A container must accept a request, and no response may reach the client before its timeout.",
    "arrived --connection.timedOut [isOverdue]--> timedOut"),
  reason("cloud-provider.instance", "otherImplementations",
    "The simulated autoscaler removes a machine that has no Node only after seven minutes. An instance is pending " +
      "for one minute at most.",
    "pending --instance.stopping--> stopping"),
  reason("storage.volume", "rare",
    "A container must start on a node that still has the volume mounted after a forced detach.",
    "free --volume.read [findsAll]--> free"),
  reason("storage.directory", "otherImplementations",
    "A simulated program reads each of its directories before it first writes to it.",
    "absent --directory.written [addsOne]--> there")
]

const byName: ReadonlyMap<string, Reason> =
  new Map(reasons.flatMap((one) => one.transitions.map((transition) => [`${one.chart}  ${transition}`, one])))

/** `name`: as `Coverage.taken` gives it. */
export const reasonFor = (name: string): Reason | undefined => byName.get(name)
