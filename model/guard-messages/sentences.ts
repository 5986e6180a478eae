/**
 * The message for an event that a guard rejected: one sentence for each guard whose conditions model/guard-messages.ts
 * does not distinguish. Guards that only select among the values of one field share a sentence.
 */

/** Chart name, then sentence, then the guards that the sentence explains. */
const bySentence: Readonly<Record<string, Readonly<Record<string, ReadonlyArray<string>>>>> = {
  "hardware.machine": {
    "the machine already has a boot ID": ["isNew"],
    "the BMC came up outside the time bounds of its start or reset": ["bmcHadTimeToStart", "bmcResetLasted"],
    "the BMC is unreachable or acted faster than its minimum command time, or the machine is overheated":
      ["bmcSwitchesOn"],
    "the reset is not by the BMC, or the BMC is unreachable or acted faster than its minimum command time":
      ["bmcResets"],
    "the reset is not by the watchdog, or does not coincide with the watchdog timeout": ["watchdogTimedOut"],
    "the power loss is not a mains failure": ["isOfTheMains"],
    "power was cut by an unreachable BMC, before the soft-off timeout, or by a thermal trip without enough overheating":
      ["isLawfulLoss"],
    "no power-off was requested, or the shutdown exceeded its time limit":
      ["wasAskedToStop"],
    "the number of working power supplies did not change between 1 and 2": ["oneIsLeft", "bothDeliver"],
    "the duration of the power-on self-test (POST) is out of bounds": ["postLasted"],
    "the boot ID is not new, the machine ID changed on the same disk, or the boot loader's duration is out of bounds":
      ["bootLoaderLastedAndBootIdIsNew"],
    "the duration of the kernel's startup is out of bounds": ["kernelLasted"],
    "the duration of the units' startup is out of bounds": ["unitsLasted"],
    "the reset does not coincide with the kernel's panic timeout": ["panicTimedOut"],
    "the reset is not the host's own, or the shutdown exceeded its time limit": ["unitsStoppedInTime"],
    "the network card is already in that state": ["becameUp", "becameDown", "becameRxOnly", "becameTxOnly",
      "beganToFlap"],
    "the memory modules cannot enter that state from their current one": ["areSound", "areCorrected", "areLost"],
    "the CPU's thermal state did not change": ["becameTooWarm", "cooledDown"],
    "the event names no known disk state": ["becameOk", "becameSlow", "becameFull", "becameReadonly", "becameFaulty"],
    "memory pressure did not change": ["memoryRunsLow", "memoryIsFreed"],
    "disk pressure did not change": ["spaceRunsLow", "spaceIsFreed"],
    "PID pressure did not change": ["pidsRunLow", "pidsAreFreed"],
    "the clock rate is unchanged or not positive": ["rateIsRight", "rateIsAnotherWrongOne"],
    "the clock jumps by 0 ms": ["jumps"]
  },
  "hardware.virtualMachine": {
    "the VM resumed on the same host, or the migration paused it for too long": ["isElsewhereSoon"],
    "the VM restarted on the host that failed": ["isElsewhere"],
    "the VM was reclaimed before its notice period ended": ["noticeIsOver"]
  },
  "hardware.process": {
    "the event names another process, or its incarnation is not the previous one plus 1": ["isTheNextIncarnation"],
    "the process exited after its supervisor's stop timeout": ["endedInTime"],
    "the crash has no reason": ["saysWhy"]
  },
  "container-runtime.sandbox": {
    "the sandbox was already stopped, and the record of that stop was not lost": ["stopWasForgotten"]
  },
  "container-runtime.container": {
    "the grace period is shorter than the kubelet's minimum": ["graceIsLawful"],
    "the container was killed before its grace period ended": ["graceIsOver"],
    "the exit code, reason or finish time does not fit the container's program or a forced kill":
      ["endIsLawfulRunning"],
    "the exit code, reason or finish time does not fit the container's program, SIGTERM or a forced kill":
      ["endIsLawfulStopping"],
    "the container was sent SIGKILL, but its exit does not report SIGKILL's reason, signal and exit code":
      ["endIsByKill"],
    "the exit does not fit the container's program, SIGTERM or an OOM kill before SIGKILL arrived": ["endPrecedesKill"],
    "the exit was not observed, so it must report the reason and exit code of an unknown exit": ["endIsUnknown"],
    "the container never ran, so its exit must be a failed start or an unknown exit": ["endsUnstarted"]
  },
  "kubelet.podWorker": {
    "the preemption has no victims": ["hasVictims"],
    "the new grace period is not shorter than the current one": ["graceIsShorter"],
    "the grace period is shorter than the minimum for a pod": ["graceIsLawful"],
    "the grace period is shorter than the minimum, or a pod without a worker is reported as removed from the API":
      ["isForeign"],
    "while containers may run, a terminal phase must be posted exactly when the API already shows it": ["phaseIsLive"],
    "the status changes a terminal phase, or reports a terminal pod as ready": ["phaseIsFinal"],
    "the kubelet deletes another UID, or the pod's phase is not terminal or not the one it posted": ["mayBeDeleted"]
  },
  "kubelet.initialisation": {
    "the pod has no init containers": ["hasSome"],
    "the sandbox is not a newer one, or the pod has no init containers": ["isInNewSandbox"],
    "that init container is not the next in order": ["isNext", "isLast"]
  },
  "kubelet.container": {
    "restartCount is negative, or the start was decided after it happened": ["isFirstStart"],
    "the restart violates restartPolicy or the back-off, reuses the container ID, or does not raise restartCount":
      ["mayRestart"],
    "the container is not running": ["foundRunning"],
    "the container is running, or its finish time is missing or in the future": ["foundExited"],
    "the container is running or is not a new instance, or its finish time is missing or in the future": ["foundOver"],
    "the exit is of another container ID, or its finish time is in the future": ["isTheSame"],
    "the back-off is not a step of the exponential sequence, or is shorter than earlier restarts require":
      ["backOffIsLawful"],
    "the back-off did not grow, or is not a step of the exponential sequence": ["backOffGrew"],
    "the pull came before its back-off ended, or the next back-off is too short or not an exponential step":
      ["pullBackOffIsLawful"]
  },
  "kubelet.probe": {
    "probing already began for this container ID, or more outcomes carry over than the previous instance had":
      ["hadPassed", "isToStart", "isTakenForWell", "isNotReadyYet"]
  },
  "kubelet.nodeStatus": {
    "the status does not report the expected readiness": ["isReady", "isNotReady"],
    "the status is unchanged, and the periodic report is not due": ["isReadyAndDue", "isNotReadyAndDue"]
  },
  "kubelet.shortage": {
    "the shortage did not cross the hard threshold": ["isHard", "isSoft"],
    "the soft threshold has been crossed for less than its grace period": ["graceIsOver"],
    "the hard threshold is still crossed, or the soft threshold's grace period is over": ["isSoftWithinGrace"],
    "the pressure transition period has not passed since the threshold was last crossed": ["isLongAgo"],
    "no eviction threshold is met, and the eviction is not for a volume that exceeds its own limit": ["isForItself"]
  },
  "kubelet.shutdown": {
    "the group has no pods, or its priority is not higher than the previous group's": ["isHigher"]
  },
  "etcd.raft": {
    "the member steps down in a term other than its current one": ["isOutvotedInTerm"],
    "the member steps down in a term other than its current one, or before an election timeout has passed":
      ["quorumIsGone"],
    "the member follows itself, or the term is not higher than its own": ["isLaterTerm"],
    "the leader is empty or the member itself, or the term differs or already has a known leader": ["isFreshLeader"],
    "the snapshot is not ahead of the applied entries, or its term or revision cannot follow theirs": ["isAhead"]
  },
  "etcd.disk": { "the member reports the snapshot from its start-up after it has reported its log": ["isReceived"] },
  "etcd.snapshot": {
    "the snapshot covers no entry, or the member runs without the snapshot for which it released its WAL": ["isFirst"],
    "the snapshot is not newer than the one for which the member released its WAL": ["isNewer"],
    "the loaded snapshot is older than the start of the WAL, or was never saved": ["isNamedByWal"],
    "the saved snapshot is not the one that was taken or received": ["isPending"],
    "the WAL is released up to another index than that of the saved snapshot": ["isSaved"],
    "the log is compacted beyond the member's snapshot, or no further than before": ["isCovered"],
    "the member sends a snapshot to itself, or one older than its log or than the last that it sent": ["reachesLog"]
  },
  "etcd.member": {
    "the member bootstraps although its peers know it or it lost its data, or it is not in the member list": ["isNew"],
    "the member recovered fewer WAL records than it had persisted, or has entries without having bootstrapped":
      ["hasData"],
    "the WAL truncation removes durable records, or removes nothing": ["isTornEnd"]
  },
  "etcd.history": {
    "the first compaction mark has another key or no positive revision, or claims a compaction": ["isFirst"],
    "the mark's revision does not increase, or its compacted revision is not between the previous mark and itself":
      ["leavesAnInterval"]
  },
  "etcd.watch": {
    "the store revision is below 1, or the start revision is negative": ["isPossible"],
    "the revision is too old for the watch, or the keys are empty, repeated or outside the watched prefix":
      ["isNextRevision"],
    "the progress notification is behind a revision that the watcher already knows": ["isNotBehind"],
    "the cancellation is not for lack of a leader": ["hasNoLeader"],
    "the watch's next revision was not compacted": ["isCompacted"]
  },
  "etcd.request": {
    "the request ID differs from the event's entity, or the key is empty": ["isNamed"],
    "the outcome or the revisions do not fit a successful request of this kind": ["isSuccess"],
    "the outcome or the revisions do not fit a conditional write whose condition failed": ["isFailure"],
    "the outcome is not unknown": ["isUnknown"]
  },
  "client.request": {
    "the status code and reason do not indicate success": ["isSuccess"],
    "the status code is below 400 or is 504, so it is not a rejection": ["isRefusal"],
    "the request was retried before Retry-After had passed": ["maySendAgain"],
    "only status 429 or 5xx may ask for a retry": ["asksToRetry"],
    "the client timed out before its timeout had passed": ["isTimeForUnknown"]
  },
  "informer.reflector": {
    "the initial list asks for a minimum resourceVersion": ["isInitialList"],
    "the reflector lists before its back-off ended, or asks for an older resourceVersion than it has seen":
      ["relistsInTime"],
    "the list is not streamed, or is older than the last resourceVersion seen": ["isStreamedList"],
    "the resourceVersion decreased": ["isNotOlder"],
    "the resourceVersion decreased, or was already reported": ["isNewer"],
    "the reflector watches before its back-off ended, or from an older resourceVersion": ["watchesAgainInTime"],
    "the failed step is not the list": ["needsList"],
    "the failed step is not the watch, or it was tried before the back-off ended": ["retriesWatchInTime"],
    "the failed step is not the list, or the watch was tried before the back-off ended": ["givesUpWatchInTime"],
    "the server did not reject the resourceVersion of the list": ["lostHistory"],
    "the failed step is not the watch": ["canResume"]
  },
  "work-queue.rateLimit": {
    "the failure count is not the previous one plus 1": ["isOneMoreFailure"],
    "the key was requeued before its back-off ended, or has no pending delay": ["isDue"]
  },
  "leader-election.elector": {
    "the identity differs, or the elector took the lease as expired before observing it for leaseDuration":
      ["mayAcquire"],
    "the renewal began before the previous one succeeded": ["followsLastSuccess"],
    "the identity differs, or the elector gave up before renewDeadline had passed": ["isOverdue"],
    "the identity differs from the one that started": ["isOwn"]
  },
  "leader-election.lease": {
    "the new Lease's resourceVersion is not the revision that wrote it": ["isCreatedHeld", "isCreatedFree"],
    "the Lease is neither held nor free when first observed": ["isSeenHeld", "isSeenFree"],
    "the UID changed, or the revision does not increase or differs from the resourceVersion": ["isRemoved"],
    "as a renewal, it must keep the holder and leaseTransitions, at a later revision": ["isRenewed"],
    "as a release, it must clear the holder and keep leaseTransitions, at a later revision": ["isReleased"],
    "as a takeover, it must follow the expiry and raise leaseTransitions by 1, at a later revision": ["isTakenOver"],
    "acquiring a free Lease must set a holder and raise leaseTransitions by 1, at a later revision": ["isTakenFree"]
  },
  "controller.sync": {
    "the sync was deferred as stale although the informer cache has the controller's last write": ["isBehind"],
    "the write is not a patch that adopts or releases an object": ["isClaim"],
    "the plan has no controller-specific actions": ["actsItself"],
    "the plan has no status update, or deletes an object twice": ["onlyReports"],
    "the plan has nothing to create or delete, or deletes an object twice": ["onlyWorks"],
    "the batch does not have the slow-start size, or starts while requests are pending or after a failed creation":
      ["startsSlowly"],
    "the write is not a creation in the current batch": ["isCreation"],
    "the write is not a planned deletion": ["isDeletion"],
    "the write is not a status update, or planned work is unfinished": ["isReport"],
    "the write is not a status update, or exceeds the limit on status retries": ["triesAgain"],
    "planned work is unfinished, or the outcome does not match the responses": ["outcomeMatchesResponses"],
    "an unplanned status update requires finished work and a failed write": ["reportsFailures"],
    "the sync ends without its planned status update, which requires finished work and a failure": ["needsNoReport"],
    "the status update failed, but the sync's outcome is not a failure": ["isFailed"],
    "a write failed, but the sync's outcome is not a failure": ["failsIfAWriteFailed"]
  },
  "controller.expectations": {
    "the expectations contain no creations or deletions": ["expectsSomething"],
    "the expectations expired before their timeout": ["waitedLong"]
  },
  "controller-manager.process": {
    "the incarnation is not higher than the previous one": ["isNewer"],
    "the incarnation differs from the running one": ["isSameIncarnation"],
    "that controller is already running": ["isFirst"]
  },
  "scheduler.queuePod": {
    "the pod has no scheduling gate": ["isGated"],
    "the attempt count is not the previous one plus 1": ["isNextAttempt"],
    "the pod left an error back-off early, or its attempt count is not the previous one plus 1": ["mayPopEarly"],
    "the attempt did not end in an error, or the error count is wrong": ["isError"],
    "no event woke the pod during its attempt, or the failure count is wrong": ["isWoken"],
    "no plugin rejected the pod, or the failure count is wrong": ["isUnschedulable"],
    "the pod's back-off has not ended": ["backoffIsOver", "mayBeActivated"],
    "the pod's back-off has ended, or the event reports the pod as active": ["mayBeBackingOff"],
    "the pod was flushed before its maximum stay in the unschedulable queue": ["stayedTooLong"]
  },
  "scheduler.cachePod": {
    "the event names a different node than the cache": ["sameNode"],
    "the correction does not move the pod from its assumed node to another": ["otherNode"],
    "the pod does not request exactly one pod slot": ["takesPlace"]
  },
  "scheduler.cacheNode": {
    "the Node's revision does not increase": ["isNewer"],
    "the Node's revision does not increase, or no field that the filters read has changed": ["isNewerAndLooksDifferent"]
  },
  "scheduler.cycle": {
    "the cycle is scheduling another pod": ["isThisPod"],
    "the placement is for another pod, names no node, or has an impossible count of feasible nodes": ["isFeasible"],
    "the failure is for another pod, or its rejection counts do not add up to the number of nodes": ["wasRefusedByAll"]
  },
  "scheduler.binding": {
    "the result names a different node than the binding request": ["sameNode"]
  },
  "scheduler.preemption": {
    "the preemption has no victim or no node, or more PodDisruptionBudget violations than victims": ["makesRoom"]
  },
  "api-server.instance": {
    "the event's actor is not this API server": ["isItself"],
    "the server became unready before enough readiness probes could have failed": ["hasFailedOften"]
  },
  "api-server.watchCache": {
    "the initial list is of another resource or an older revision, or its versions do not fit its object count":
      ["isFilled"],
    "the watch resumes for another resource, or at an older revision": ["goesOn"],
    "the cache's revision decreased, or was not compacted": ["isBehindCompaction"]
  },
  "api-server.watch": {
    "the watch's timeout, start revision, initial events and bookmark options are inconsistent":
      ["opensLive", "opensWithBookmarks", "opensWithInitialEvents"],
    "the revisions contradict the reason for the rejection": ["isRightlyRefused"],
    "the watch has not reached the required revision": ["hasReachedRequired"],
    "no bookmark is due, or the bookmark does not advance the revision": ["isBookmarkDue"],
    "the watch timed out before its deadline, or its revision decreased": ["mayClose"]
  },
  "api-server.read": {
    "the requested resourceVersion does not fit the read mode": ["isReasonable"],
    "the response does not fit the requested resourceVersion, or came after the request timeout": ["isWhatWasAsked"],
    "the status code is below 400, or the response came after the request timeout": ["isRefusal"]
  },
  "api-server.write": {
    "the write is neither conditional nor a deletion, or has no key": ["isConditional"],
    "the written UID or revision contradicts the precondition, or the response came after the request timeout":
      ["isAsDemanded"],
    "the status code is below 400 or is 504, or the response came after the request timeout": ["isRefusal"],
    "the unknown outcome was reported after the request timeout": ["isLost"]
  },
  "api-server.finalization": {
    "the update is not based on a committed revision": ["isOnSomethingCommitted"]
  },
  "garbage-collector.dependent": {
    "the classification counts no owners":
      ["isOwned", "isPartlyOwned", "isAwaitedAndHasDependents", "hasNoLiveOwner"],
    "the deletion does not use foreground propagation": ["isInTheForeground"],
    "the event is not a deletion": ["isDeleted"]
  },
  "garbage-collector.release": {
    "the owner has no blocking dependents": ["hasBlockingDependents"],
    "the owner still has blocking dependents": ["isFree"]
  },
  "node-lifecycle.nodeHealth": {
    "the Ready status is not one that can follow the current state":
      ["hasNoReady", "isReadyTrue", "isReadyFalse", "isReadyUnknown"],
    "the Node was marked Unknown with the wrong reason, or before nodeMonitorGracePeriod had passed": ["graceIsOver"],
    "the Node was marked Unknown with the wrong reason, or before nodeStartupGracePeriod had passed":
      ["startupGraceIsOver"],
    "no pod was marked, or the marking began in the future": ["marksSome"],
    "no pod was marked, or the marking did not begin before the Node became Ready": ["marksLate"]
  },
  "node-lifecycle.taint": {
    "the taint is neither not-ready nor unreachable": ["isNotReady", "isUnreachable"],
    "only a late write of the not-ready or unreachable taint may bypass the zone's queue":
      ["isNotReadyLate", "isUnreachableLate"],
    "the swap does not change the taint to not-ready or unreachable": ["becomesNotReady", "becomesUnreachable"],
    "the Node is queued for a taint although Ready is neither False nor Unknown": ["isDisrupted"],
    "the controller clears a taint that it neither added nor saw on the Node": ["isLeftover"]
  },
  "node-lifecycle.zone": {
    "the counts of ready and not-ready Nodes do not produce that zone state": ["isNormal", "isPartial", "isFull"],
    "evictions stopped although the zone has no not-ready Node": ["isAllLost"],
    "the zone's rate limiter has no token yet": ["hasToken"]
  },
  "node-lifecycle.evictionTimer": {
    "an eviction is scheduled although tolerationSeconds is not positive": ["isTolerated"],
    "the eviction is not for an untolerated taint": ["isNotTolerated"],
    "the pod's tolerationSeconds have not passed": ["timeIsOver"]
  },
  "pod-gc.node": {
    "the Node was checked before its quarantine ended": ["isMissing", "isThere"]
  },
  "pod-gc.pod": {
    "the pod's phase or node contradicts the reason for collecting it": ["isLive", "isTerminal"]
  },
  "cloud-provider.instance": {
    "the instance's provisioning time is out of bounds": ["tookItsTime"]
  },
  "cloud-provider.group": {
    "the group exceeds its maximum size": ["fits"],
    "the new size is not above the number of instances, or exceeds the maximum": ["asksForMore"],
    "the new size differs from the number of instances": ["asksForNoMore"],
    "the instance is not the last missing one": ["isTheLast"]
  },
  "cloud-provider.balancer": {
    "the load balancer's address changed": ["keepsItsAddress"]
  },
  "cloud-provider.balancerHost": {
    "the health check has another result, or its threshold of consecutive results is not reached":
      ["passed", "isUp", "isDown"]
  },
  "node-group.group": {
    "the scale-up requests no machines, or more machines than there are pending pods": ["isNeeded"],
    "the group was reopened before its back-off ended": ["waitedLong"]
  },
  "node-group.node": {
    "the Node was drained before it had been unneeded for long enough": ["wasIdleLong"]
  },
  "cloud-controller-manager.process": {
    "that controller is already running": ["isFirst"]
  },
  "node-network.connection": {
    "the connection arrived at a different backend than it was sent or routed to": ["isBackend"],
    "only the backend's machine can refuse a routed connection, unless the SYN was retransmitted":
      ["isByMachine", "isToFirst"],
    "the client timed out before its timeout had passed": ["isOverdue"]
  },
  "storage.directory": {
    "the number of records read differs from the number written": ["findsAll"],
    "the write does not add exactly one record": ["addsOne"]
  },
  "storage.files": {
    "the content is unchanged since the last read": ["isNews"]
  },
  "storage.volume": {
    "the volume is already attached to that node": ["isElsewhere"],
    "the volume is not attached to that node": ["isItsNode", "leavesOne"],
    "the volume is not attached to that node, or is already mounted for that pod": ["isAttached"],
    "the volume is not mounted for that pod": ["wasMounted"],
    "the volume is not mounted for that pod, or the number of records read differs from the number written":
      ["findsAll"],
    "the volume is not mounted for that pod, or the write does not add exactly one record": ["addsOne"]
  },
  "kube-proxy.proxier": {
    "the sync began before minSyncPeriod had passed, or is full when a partial one is due or the reverse":
      ["hasPaused"],
    "the retry began before syncPeriod had passed, or is not a full sync": ["isRetry"],
    "a sync without changes began before fullSyncPeriod had passed, or is not a full sync": ["isHourly"],
    "kube-proxy became unhealthy before a change had waited for healthTimeout": ["hasWaitedTooLong"]
  }
}

/** Chart name, then guard name, then the sentence. */
export const sentences: Readonly<Record<string, Readonly<Record<string, string>>>> =
  Object.fromEntries(Object.entries(bySentence).map(([chart, guards]) =>
    [chart, Object.fromEntries(Object.entries(guards).flatMap(([says, names]) => names.map((name) => [name, says])))]))
