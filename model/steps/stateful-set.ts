/** The steps of the StatefulSet controller. */
import type { Steps } from "#model/steps/step.ts"

export const statefulSetSteps: Steps = {
  directory: "pkg/controller/statefulset",
  terms: `The controller reads StatefulSets, pods, PersistentVolumeClaims (PVCs) and ControllerRevisions. Below, SET
    is the StatefulSet's name.

    - A pod with the name \`SET-N\` has the ordinal N, a decimal number. Compare ordinals as numbers.
    - The desired ordinals are the \`spec.replicas\` consecutive numbers from \`spec.ordinals.start\`, whose default
      is 0. A pod with any other ordinal is surplus.
    - A pod is healthy if it is Running and available, and is not terminating.
    - A pod's revision is the ControllerRevision whose name is in its label \`controller-revision-hash\`. The pod is
      outdated if that is not the update revision of \`sts.revision\`, or if it lacks the label.
    - The policy is \`spec.podManagementPolicy\`: OrderedReady or Parallel. To stop means to go on at \`sts.status\`.
      A failed write of a pod or a PVC stops the sync too, and the sync is then retried.`,
  steps: {
    "sts.sync": {
      text: `Sync a StatefulSet when it changes, and when a pod that it controls or an orphan that it selects changes.
        Sync it again at the moment when a ready pod becomes available. You MAY also sync after a change of a revision
        or a PVC, which Kubernetes does not do.`,
      source: "stateful_set.go NewStatefulSetController, syncStatefulSet"
    },
    "sts.adopt": {
      text: `Adopt the orphan ControllerRevisions that \`spec.selector\` matches. Your revisions are those that you
        control and the selector matches.

        Then adopt and release pods, as \`common.adopt\` and \`common.release\` say. Here a pod is selected only if
        the selector matches it and its name is SET, a hyphen and digits. So \`web-1-0\` is no pod of \`web\`. Your
        pods are those that you control and select, including the finished and terminating ones.`,
      source: "stateful_set.go adoptOrphanRevisions, getPodsForStatefulSet"
    },
    "sts.revision": {
      text: `Sort your revisions by their number \`revision\`, then by \`creationTimestamp\`, and then by name. The
        last one is the latest. The next number is the latest one's plus 1, or 1 without revisions. A revision is
        equal if its \`data\` is what \`sts.revision.create\` would write now. The first of these that applies gives
        the update revision:

        - The latest revision is equal. Use it, even if an earlier one is equal too and your pods have that one.
        - Another revision is equal, as after a rollback. Update the \`revision\` of the last such one to the next
          number, and use it. Its name stays.
        - The latest revision's template becomes \`spec.template\` once the defaults below are applied to it. Use it
          unchanged.
        - Otherwise create a revision. A revision whose \`data\` has no usable template, which is one with containers,
          is never equal. Its number still counts.`,
      example: `# The defaults of a pod template. A null or an empty object equals an absent field.
spec: {restartPolicy: Always, dnsPolicy: ClusterFirst, schedulerName: default-scheduler,
       terminationGracePeriodSeconds: 30, securityContext: {}}
each container and init container:
  {terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File, resources: {},
   imagePullPolicy: IfNotPresent}   # Always, for the tag latest or no tag
each port: {protocol: TCP}
each probe: {timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}
each httpGet: {path: /, scheme: HTTP}`,
      source: `stateful_set_control.go getStatefulSetRevisions, setMatchesLatestExistingRevision;
        pkg/controller/history/controller_history.go SortControllerRevisions`,
      properties: ["stateful-set.no-needless-revision", "stateful-set.newest-revision-matches-template"]
    },
    "sts.revision.create": {
      text: `A new revision has the next number, the template's \`labels\` and the HASH below as the label
        \`controller.kubernetes.io/hash\`, all \`annotations\` of the StatefulSet, and the StatefulSet as its controller
        in \`ownerReferences\`. Its \`data\` holds the whole \`spec.template\`, with the further key \`$patch\`.

        Its name is \`SET-HASH\`. The hash MAY be any short function of \`data\` and of \`status.collisionCount\`
        (default 0), but depends on nothing else, so that a namesake of the StatefulSet computes the same name. If the
        creation gets 409 AlreadyExists, GET that revision. Use it if its \`data\` is the same, whoever owns it.
        Otherwise add 1 to the collision count, and try the new name. \`sts.status\` writes the count.`,
      example: `apiVersion: apps/v1
kind: ControllerRevision
metadata:
  name: web-7c9d5f6b8
  labels: {app: web, controller.kubernetes.io/hash: 7c9d5f6b8}
  annotations: {kubernetes.io/change-cause: upgrade}
  ownerReferences:
    - {apiVersion: apps/v1, kind: StatefulSet, name: web, uid: UID, controller: true, blockOwnerDeletion: true}
revision: 2
data:
  spec:
    template:
      $patch: replace
      metadata: {labels: {app: web}}
      spec: {containers: [{name: main, image: "web:2"}]}`,
      source: `stateful_set_utils.go newRevision, getPatch; pkg/controller/history/controller_history.go
        NewControllerRevision, CreateControllerRevision`
    },
    "sts.revision.current": {
      text: `The current revision is the one of your revisions that \`status.currentRevision\` names. If there is
        none, it is the update revision. A revision's template is its \`data.spec.template\` without \`$patch\`. If
        the current revision has no usable template, you MAY fail the sync until that revision is gone.`,
      source: "stateful_set_control.go getStatefulSetRevisions; stateful_set_utils.go ApplyRevision",
      properties: ["stateful-set.current-revision-kept"]
    },
    "sts.terminating": {
      text: `If the StatefulSet is terminating, stop here. Its status is still written. For such a StatefulSet you MAY
        skip \`sts.revision\`, and keep the two names in the status. A program that syncs when a revision is deleted
        has to skip it, or it would create what the garbage collector has just deleted.`,
      source: "stateful_set_control.go updateStatefulSet",
      rules: ["isLive"]
    },
    "sts.replicas": {
      text: `Go through the desired ordinals in ascending order. For each one:

        - If its pod is finished, delete the pod, unless it is terminating. A later sync replaces it.
        - If it has no pod, create the PVCs and then the pod. A terminating pod still holds its ordinal.
        - If its pod is Pending, create its missing PVCs again, as \`sts.replicas.claims\` says. A terminating one fails
          the sync.
        - With OrderedReady, stop unless the ordinal had a healthy pod when the sync began.
        - If it has a pod that is not finished, repair it as \`sts.replicas.repair\` says.

        So with OrderedReady a sync creates or deletes at most one pod. With Parallel no ordinal waits for another,
        but you MAY stop after a failed write.`,
      source: "stateful_set_control.go processReplica, runForAll",
      rules: ["createsMissingPod", "deletesFinishedPod"],
      work: ["creation"],
      properties: ["stateful-set.min-ready-seconds-respected"]
    },
    "sts.replicas.claims": {
      text: `Each entry of \`spec.volumeClaimTemplates\` gives the ordinal N a PVC with the name \`TEMPLATE-SET-N\`.
        Create each missing one as a copy of the entry, without an owner. Add the selector's \`matchLabels\` to its
        \`labels\`; they win over the entry's. Use an existing PVC as it is. Create no pod in these cases:

        - The creation of one of its PVCs has failed, also with 409, or one of them is terminating. Fail the sync. You
          MAY create its other PVCs first.
        - \`whenScaled\` is Delete, and one of the PVCs has an owner reference to a Pod with this pod's name. That was
          an earlier pod, so the garbage collector will delete the PVC. Wait for that, and leave the reference. You MAY
          sync when the PVC is deleted. Kubernetes waits for the next sync.

        After creating the pod, or the PVC of a Pending pod, apply \`sts.retention\` to the PVCs. You MAY leave that
        to a later sync.`,
      source: `stateful_pod_control.go CreateStatefulPod, createPersistentVolumeClaims, PodClaimIsStale;
        stateful_set_utils.go getPersistentVolumeClaims`,
      rules: ["hasClaims"],
      properties: ["stateful-set.claims-created"]
    },
    "sts.replicas.pod": {
      text: `Create the pod from the template of the revision that \`sts.replicas.revision\` chooses, as
        \`common.pod\` says. Set its name and the three labels below. Set \`spec.hostname\` to its name, and
        \`spec.subdomain\` to the StatefulSet's \`spec.serviceName\`, whatever the template has. For each claim
        template, add a volume of that name, in place of any such volume of the template. Keep the other volumes.

        If a pod that is not yours has the name, the creation gets 409. Leave that pod alone, and fail the sync.`,
      example: `metadata:
  name: web-3
  labels:
    app: web
    statefulset.kubernetes.io/pod-name: web-3
    apps.kubernetes.io/pod-index: "3"
    controller-revision-hash: web-7c9d5f6b8   # the whole name of the revision
spec:
  hostname: web-3
  subdomain: peers
  containers: [{name: main, image: "web:2"}]
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-web-3}}
    - {name: scratch, emptyDir: {}}`,
      source: "stateful_set_utils.go newStatefulSetPod, initIdentity, updateStorage",
      rules: ["hasIdentity", "refersToOwner", "mountsOwnClaims"],
      properties: ["stateful-set.pod-matches-revision"]
    },
    "sts.replicas.revision": {
      text: `A new pod gets the current revision if its ordinal is below the first desired ordinal plus K, and
        otherwise the update revision. K is \`spec.updateStrategy.rollingUpdate.partition\`. If the strategy's
        \`type\` is RollingUpdate and \`rollingUpdate\` is absent, K is the \`status.currentReplicas\` in the
        StatefulSet. With OnDelete, K is 0.`,
      source: "stateful_set_utils.go newVersionedStatefulSetPod",
      rules: ["followsPartition"]
    },
    "sts.replicas.repair": {
      text: `If the pod's label \`statefulset.kubernetes.io/pod-name\` is not its name, update its \`labels\`: set
        that one and \`apps.kubernetes.io/pod-index\`. Do not restore \`controller-revision-hash\` or the template's
        labels. Then apply \`sts.retention\` to the pod's PVCs. With OrderedReady this reaches only healthy pods, so
        the PVC of a terminating pod keeps its owner, even if its ordinal is desired again.`,
      source: "stateful_pod_control.go UpdateStatefulPod; stateful_set_utils.go identityMatches, updateIdentity"
    },
    "sts.retention": {
      text: `Never delete a PVC. Set its \`ownerReferences\` from \`spec.persistentVolumeClaimRetentionPolicy\`, and
        the garbage collector deletes it with its owner. \`sts.replicas\` does this for the desired pods. If it has
        not stopped, do it now for every surplus pod, also a terminating one, before any is deleted. A controller
        reference has the form of \`common.adopt\`. A reference names the StatefulSet or the pod if its \`apiVersion\`,
        \`kind\` and \`name\` do. For each of the pod's PVCs that exists:

        - If a reference names the StatefulSet or the pod, but has another \`uid\`, leave the PVC alone.
        - Otherwise drop the references that name either, and keep all others. If one of the others is a
          \`controller\`, add nothing.
        - Otherwise, if \`whenScaled\` is Delete and the pod is surplus, add a controller reference to the pod, with
          the \`apiVersion\` v1 and the \`kind\` Pod.
        - Otherwise, if \`whenDeleted\` is Delete, add a controller reference to the StatefulSet.
        - Never add a second reference with the same \`uid\`. Update the PVC only if the set of its references has
          changed.`,
      source: "stateful_set_utils.go isClaimOwnerUpToDate, updateClaimOwnerRefForSetAndPod, hasUnexpectedController",
      properties: [
        "stateful-set.claims-follow-retention-policy",
        "stateful-set.claim-owned-only-by-policy",
        "stateful-set.needed-claim-not-deleted",
        "stateful-set.scaled-down-claim-deleted"
      ]
    },
    "sts.scale-down": {
      text: `With Parallel, delete every surplus pod that is not terminating, and go on.

        With OrderedReady, all desired pods are healthy at this point. If there are surplus pods, take the one with
        the highest ordinal. Delete it if it is healthy, or if it is not terminating and every other surplus pod is
        healthy. Then stop, whether you have deleted it or not.`,
      source: "stateful_set_control.go processCondemned",
      rules: ["deletesSurplusPod", "isGraceful", "isNotTerminating"],
      work: ["deletion"]
    },
    "sts.update": {
      text: `With the strategy OnDelete, stop. With RollingUpdate, go down from the highest desired ordinal to the first
        desired ordinal plus \`rollingUpdate.partition\`, whose default is 0. Take the pods as they were when the sync
        began. You MAY skip a deletion that this sync has already sent. For each ordinal:

        - If its pod is outdated and not terminating, delete it, even if it is not ready, and stop. A later sync
          creates the replacement.
        - Otherwise stop if it had no healthy pod when the sync began.`,
      source: "stateful_set_control.go updateStatefulSet",
      rules: ["deletesOutdatedPod"],
      properties: ["stateful-set.outdated-pod-replaced", "stateful-set.current-pod-not-deleted"]
    },
    "sts.update.max-unavailable": {
      text: "Ignore `rollingUpdate.maxUnavailable` in Kubernetes 1.36, where its feature gate is off.",
      releases: `From 1.37 on, this replaces the walk of \`sts.update\`. \`maxUnavailable\` is a number, or a
        percentage of \`spec.replicas\` that is rounded down, and is at least 1. Count the desired ordinals without a
        healthy pod. Delete outdated pods that are not terminating, from the highest ordinal down to the partition,
        while that count is below \`maxUnavailable\`; each deleted healthy pod adds 1. With Parallel, also delete each
        such outdated pod that is not available, whatever the count is.`,
      source: `stateful_set_control.go updateStatefulSetAfterInvariantEstablished; stateful_set_utils.go
        getStatefulSetMaxUnavailable`
    },
    "sts.status": {
      text: `Write the status if it differs, even if the sync has stopped early or a write of a pod or a PVC has failed.
        Write none if \`sts.adopt\` or \`sts.revision\` has failed. Count your pods as they were before this sync's
        creations and deletions, including the surplus ones:

        - \`replicas\` counts all, also the finished and terminating ones.
        - \`readyReplicas\` counts those that are Running and ready, and \`availableReplicas\` those of them that are
          available. A terminating pod counts here too.
        - \`currentReplicas\` and \`updatedReplicas\` count those that are not terminating and have the current or the
          update revision. If the two revisions are the same, a pod counts in both. You MAY subtract the pods that
          \`sts.update\` has just deleted from \`currentReplicas\`.
        - Set \`currentRevision\` and \`updateRevision\` to the names of those revisions. Set \`collisionCount\`, also
          when it is 0, and \`observedGeneration\`.

        With RollingUpdate, the update is complete if \`replicas\`, \`readyReplicas\` and \`updatedReplicas\` all
        equal \`spec.replicas\`. Then write the update revision as \`currentRevision\`, and \`updatedReplicas\` as
        \`currentReplicas\`.`,
      releases: `From 1.37 on, an update with OnDelete completes in the same way. Before 1.36, a sync from a stale
        cache can set \`currentRevision\` back.`,
      source: `stateful_set_control.go computeReplicaStatus, updateStatefulSetStatus; stateful_set_utils.go
        completeRollingUpdate`,
      rules: ["reportsPods"],
      work: ["generation", "status", "availability"],
      properties: ["stateful-set.on-delete-update-completes"]
    },
    "sts.history": {
      text: `A revision is in use if it is the current one of \`sts.revision.current\`, even if this sync has completed
        the update, or if it is the update revision or the revision of one of your pods. Of your other revisions, keep
        the last \`spec.revisionHistoryLimit\` in the order of \`sts.revision\`, and delete the rest. A negative limit
        keeps all. Do this also after a failed write of a pod or a PVC. You MAY skip it for a terminating StatefulSet.`,
      source: "stateful_set_control.go truncateHistory",
      properties: ["stateful-set.history-limited"]
    }
  }
}
