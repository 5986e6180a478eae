/** The steps that all components share. */
import type { Steps } from "#model/steps/step.ts"

export const commonSteps: Steps = {
  directory: "pkg/controller",
  terms: `A component decides about one object at a time, its subject. That is a sync. The steps of a component
    describe one sync, in order. A failed request fails the sync, unless a step says otherwise. The API server applies
    the defaults, so an object that you read has them. An absent count in a status is 0. The steps describe Kubernetes
    1.36, which the cluster runs by default, and say where another release differs.

    - An object is terminating if it has a \`metadata.deletionTimestamp\`.
    - An object's controller is the owner that its entry of \`metadata.ownerReferences\` with \`controller: true\`
      names. Compare owners by \`uid\`: an object with the same name and another uid is a namesake, and is another
      object.
    - A pod is finished if its \`status.phase\` is Succeeded or Failed. It is active if it is neither finished nor
      terminating, so its phase is Pending, Running or Unknown.
    - A pod is ready if its condition Ready is True. It is available if that condition's \`lastTransitionTime\` is at
      least the workload's \`spec.minReadySeconds\` ago, or if it is ready and that number is 0.
    - A pod is bound if it has a \`spec.nodeName\`. Its sidecars are its init containers with \`restartPolicy: Always\`.
    - A selector matches only objects of its own namespace. All its \`matchLabels\` and \`matchExpressions\` must
      hold, and the operators are In, NotIn, Exists and DoesNotExist. An absent label meets NotIn.
    - An entry of \`status.conditions\` has a \`type\`, a \`status\`, a \`reason\` and a \`message\`. Its
      \`lastTransitionTime\` changes only with its \`status\`.`,
  steps: {
    "common.start": {
      text: `\`plimsoll check --without NAME -- COMMAND\` starts your command beside a cluster that lacks the component.
        The variable \`KUBECONFIG\` names a YAML file with one cluster and one user. Connect to its \`server\` with
        HTTPS, trust its \`certificate-authority-data\`, which is PEM in base64, and send its \`token\` as a bearer
        token. The server speaks Kubernetes' API in JSON. \`/api/v1\` and \`/apis/GROUP/VERSION\` list its resources,
        and \`/apis\` its groups. \`/version\` has its release.

        Serve all namespaces, and keep running after any failed request. List every resource that you read before you
        write anything, and then sync every subject. Your process may be killed at any moment and started again, so
        rebuild all state from those lists. You need no Lease. Begin within a few seconds.`,
      example: `GET /apis/apps/v1/statefulsets
GET /apis/apps/v1/statefulsets?watch=true&resourceVersion=VERSION_OF_THE_LIST
GET /api/v1/namespaces/NAMESPACE/pods/NAME`,
      source: "cmd/kube-controller-manager/app/controllermanager.go Run"
    },
    "common.watch": {
      text: `Keep your view of the objects current. A watch sends one JSON event per line, with the \`type\` ADDED,
        MODIFIED, DELETED, BOOKMARK or ERROR. It may end at any time: watch again at once from the last
        resourceVersion. After 410 Gone, as a status or as an ERROR event, list again. Treat each object that the new
        list lacks as deleted, and one with another uid as deleted and then added. You MAY list every second instead
        of watching.`,
      source: "staging/src/k8s.io/client-go/tools/cache/reflector.go ListAndWatchWithContext"
    },
    "common.sync": {
      text: `Sync a subject after each change to it, or to an object that it depends on in that object's old or new
        version. Send the first write within 5 s, unless the component's steps give another time. If a step waits for
        a moment, set a timer for it, because no event will remind you. You MAY sync at any other time.

        Many subjects change at once, so one slow request must not delay the other subjects. Never run two syncs of
        one subject at once. Keep what you remember about a subject by its uid.`,
      source: "controller_utils.go NoResyncPeriodFunc; staging/src/k8s.io/client-go/util/workqueue/queue.go Add"
    },
    "common.fresh": {
      text: `A watch may show your own write many seconds late. Do not repeat or contradict a write because your view
        still lacks it. Either put the response of each write into your view, without letting an older event replace
        it, or skip the subject until the watch has shown your writes. Of two states of one resource, the one with the
        lower resourceVersion, as an integer, is older. Kubernetes calls the awaited creations and deletions
        expectations.

        A deletion's response is the object or a Status, and the object may stay as terminating. A failed write is not
        awaited, and you MAY stop waiting after 5 minutes. Sync again when the watch shows the write, since another
        client may have undone the reason for it. Apart from such delays, decide from objects that were current at most
        3 s before your request. A sync that sends many writes without a break MAY base them all on the objects from
        which it decided on the first. A break is a pause of over 250 ms between requests, or of over 3 s once the sync
        has sent 50 writes.`,
      source: "controller_utils.go SatisfiedExpectations, ExpectCreations, ExpectDeletions"
    },
    "common.retry": {
      text: `Any request may fail, and a write whose response is an error or is lost may still be committed. Retry a
        failed sync until it succeeds, and decide again each time. Wait at most 5 ms before the first retry and twice
        as long before each further one, unless the component's steps give other times. Lateness of a few seconds is
        allowed, and you MAY cap the delay at any value up to 1,000 s. A change of a watched object causes a sync
        without waiting for that delay.

        After 409 Conflict, decide again from the newer object. 404 on a deletion is success. You MAY give up a
        creation that gets 403 with the cause NamespaceTerminating.`,
      source: "staging/src/k8s.io/client-go/util/workqueue/default_rate_limiters.go DefaultTypedControllerRateLimiter"
    },
    "common.adopt": {
      text: `This step applies where a component's steps say to adopt. An orphan is an object without a controller.
        Adopt each orphan that the subject's selector matches, unless the orphan or the subject is terminating. Never
        change or count an object that has another controller.

        Before a sync's first adoption, GET the subject from the server. If it is gone, is terminating or has another
        uid, adopt nothing and fail the sync. Otherwise add the reference below to the orphan's \`ownerReferences\`,
        and keep its other owners. The patch names the orphan's uid, so that it cannot reach a namesake. The object
        then counts as yours in this sync. Ignore 404.`,
      example: `PATCH /api/v1/namespaces/NAMESPACE/pods/NAME
Content-Type: application/strategic-merge-patch+json

{"metadata": {"uid": "UID_OF_THE_POD", "ownerReferences": [
  {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "UID_OF_THE_SUBJECT",
   "controller": true, "blockOwnerDeletion": true}]}}`,
      source: "controller_ref_manager.go ClaimObject, AdoptPod, RecheckDeletionTimestamp",
      properties: ["controller.adoption-targets-observed-object"]
    },
    "common.release": {
      text: `This step applies where a component's steps say to release. Remove the subject's entry from the
        \`ownerReferences\` of each object that it controls and no longer selects, unless the subject is terminating.
        Such an object no longer counts as yours, and you do not delete it. Ignore 404 and 422.`,
      example: `{"metadata": {"uid": "UID_OF_THE_POD",
  "ownerReferences": [{"$patch": "delete", "uid": "UID_OF_THE_SUBJECT"}]}}`,
      source: "controller_ref_manager.go ClaimObject, ReleasePod",
      properties: ["controller.ownership-matches-selector"]
    },
    "common.pod": {
      text: `A pod from a template has the template's \`labels\`, \`annotations\`, \`finalizers\` and whole \`spec\`,
        such as its \`containers\` with their \`image\`, or its \`schedulerName\`. It is in the subject's namespace.
        Its \`ownerReferences\` has only the reference of \`common.adopt\`, with the subject's \`apiVersion\`,
        \`kind\`, \`name\` and \`uid\`. Its \`generateName\` is the subject's name and a hyphen, unless the
        component's steps give it a name.

        Delete a pod without a \`gracePeriodSeconds\`, unless a step gives one, and do not delete a terminating pod
        again. You MAY send the pod's uid as a precondition.`,
      source: "controller_utils.go GetPodFromTemplate, DeletePod"
    },
    "common.gone": {
      text: `When a workload is deleted, leave its dependents to the garbage collector, whatever the propagation
        policy is. Create nothing for a subject that is gone or terminating, and forget a subject that is gone. A
        namesake begins afresh, and does not count the dependents of its predecessor.`,
      source: "pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem"
    },
    "common.status": {
      text: `Write a status through the subresource \`status\`, with PUT or PATCH. Send the resourceVersion from which
        you have decided, so that an old sync cannot replace a newer status. Compare with the status in the object,
        not with your last write, so that you repair a status that another client has overwritten. Keep the conditions
        and fields that you do not own. In a merge patch, send a count of 0 explicitly. A status is for the
        \`metadata.generation\` that it names in \`observedGeneration\`.`,
      source: "pkg/controller/replicaset/replica_set_utils.go updateReplicaSetStatus"
    },
    "common.quiet": {
      text: `Write only to change something. Once the objects are as the steps ask, stop writing, except for the
        heartbeats that a step names. A new timestamp alone is no change.`,
      source: "pkg/controller/statefulset/stateful_set_utils.go inconsistentStatus"
    },
    "common.free": {
      text: `You MAY choose the wording of each \`message\`, the order of lists that the steps do not order, and the
        hashes in names. You MAY use PUT or any type of PATCH, read from the server instead of a cache, and send
        independent requests in any order or at once. You MAY record Events, or none.`,
      isOptional: true,
      source: "controller_utils.go RealPodControl"
    }
  }
}
