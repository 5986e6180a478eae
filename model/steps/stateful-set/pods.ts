/** How the StatefulSet controller creates its pods and their PVCs. */
import type { StepTable } from "#model/steps/define.ts"

export const podsSteps = {
  "sts.terminating": {
    requirements: {
      stop: { text: "If the StatefulSet is terminating, stop here.", rules: ["isLive"] },
      status: { text: "Still write its status." },
      skip: { text: "For such a StatefulSet you MAY skip `sts.revision`, and keep the two names in the status." }
    },
    notes: [
      `A program that syncs when a revision is deleted has to skip that step, or it would create what the garbage
        collector has just deleted.`
    ],
    source: "stateful_set_control.go updateStatefulSet"
  },
  "sts.replicas": {
    requirements: {
      desired: {
        text: `The desired ordinals are the \`spec.replicas\` consecutive numbers from \`spec.ordinals.start\`, whose
          default is 0.`,
        arithmetic: {
          formula: "desired = start, start + 1, …, start + replicas − 1",
          example: "With `start` 5 and 3 replicas, the desired pods are `SET-5`, `SET-6` and `SET-7`."
        },
        rules: ["isDesired"]
      },
      order: {
        text: "Go through them in ascending order, and compare ordinals as numbers.",
        rules: ["followsHealthyPods"]
      },
      finished: {
        text: "If an ordinal's pod is finished, delete the pod, unless it is terminating. A later sync replaces it.",
        rules: ["deletesFinishedPod"],
        work: ["deletion"]
      },
      create: {
        text: "If an ordinal has no pod, create the PVCs and then the pod, once.",
        rules: ["createsMissingPod"],
        work: ["creation"]
      },
      held: { text: "Create no pod for an ordinal whose pod is terminating.", rules: ["isVacant"] },
      pending: {
        text: `If an ordinal's pod is Pending, create its missing PVCs again, as \`sts.replicas.claims\` says. A
          terminating PVC fails the sync.`
      },
      ordered: {
        text: "With OrderedReady, stop unless the ordinal had a healthy pod when the sync began.",
        rules: ["followsHealthyPods", "desiredPodsAreHealthy"],
        properties: ["stateful-set.min-ready-seconds-respected"]
      },
      parallel: { text: "With Parallel, let no ordinal wait for another." },
      failure: { text: "With Parallel, you MAY stop after a failed write." },
      repair: { text: "If an ordinal has a pod that is not finished, repair it as `sts.replicas.repair` says." }
    },
    notes: ["So with OrderedReady a sync creates or deletes at most one pod."],
    source: "stateful_set_control.go processReplica, runForAll"
  },
  "sts.replicas.claims": {
    requirements: {
      create: {
        text: `Each entry of \`spec.volumeClaimTemplates\` gives the ordinal N a PVC with the name \`TEMPLATE-SET-N\`.
          Create each missing one as a copy of the entry, without an owner.`,
        rules: ["hasClaims"],
        properties: ["stateful-set.claims-created"]
      },
      labels: { text: "Add the selector's `matchLabels` to the PVC's `labels`. They win over the entry's." },
      existing: { text: "Use an existing PVC as it is." },
      failed: {
        text: "If the creation of one of its PVCs has failed, also with 409, create no pod, and fail the sync.",
        rules: ["hasClaims"]
      },
      terminating: { text: "If one of its PVCs is terminating, create no pod, and fail the sync." },
      others: { text: "In those two cases you MAY create its other PVCs first." },
      stale: {
        text: `Create no pod if \`whenScaled\` is Delete, and one of the PVCs has an owner reference to a Pod with
          this pod's name. Leave that reference.`
      },
      wake: { text: "You MAY sync when that PVC is deleted." },
      retention: {
        text: `After creating the pod, or the PVC of a Pending pod, apply \`sts.retention\` to the PVCs. Do so also if
          the pod's creation has failed, unless with AlreadyExists.`,
        properties: ["stateful-set.claims-follow-retention-policy"]
      },
      later: { text: "You MAY leave that to a later sync." }
    },
    notes: [
      `A reference to a Pod with this name is to an earlier pod, so the garbage collector will delete the PVC.
        Kubernetes then waits for the next sync.`
    ],
    source: `stateful_pod_control.go CreateStatefulPod, createPersistentVolumeClaims, PodClaimIsStale;
      stateful_set_utils.go getPersistentVolumeClaims`
  },
  "sts.replicas.pod": {
    requirements: {
      template: {
        text: `Create the pod from the template of the revision that \`sts.replicas.revision\` chooses, as
          \`common.pod\` says.`,
        rules: ["refersToOwner"],
        properties: ["stateful-set.pod-matches-revision"]
      },
      identity: {
        text: `Give it the \`name\` \`SET-N\`, that name as the label \`statefulset.kubernetes.io/pod-name\`, and N as
          the label \`apps.kubernetes.io/pod-index\`.`,
        rules: ["hasIdentity"]
      },
      revision: {
        text: "Give it the whole name of its revision as the label `controller-revision-hash`.",
        rules: ["followsPartition"]
      },
      hostname: { text: "Set `spec.hostname` to its name, whatever the template has." },
      subdomain: { text: "Set `spec.subdomain` to the StatefulSet's `spec.serviceName`, whatever the template has." },
      volumes: {
        text: `For each claim template, add a volume of that name with the PVC as its \`claimName\`, in place of any
          such volume of the template.`,
        rules: ["mountsOwnClaims"]
      },
      "other-volumes": { text: "Keep the template's other `volumes`." },
      taken: {
        text: `If a pod that is not yours has the name, the creation gets 409. Leave that pod alone, and fail the
          sync.`
      }
    },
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
    source: "stateful_set_utils.go newStatefulSetPod, initIdentity, updateStorage"
  },
  "sts.replicas.revision": {
    applies: `A new pod gets the current revision if its ordinal is below the first desired ordinal plus K, and
      otherwise the update revision.`,
    requirements: {
      partition: {
        text: "K is `spec.updateStrategy.rollingUpdate.partition`.",
        arithmetic: {
          formula: "gets the current revision = ordinal < start + K",
          example: `With \`start\` 0 and the partition 2, the pods 0 and 1 get the current revision, and the pod 2
            gets the update revision.`
        },
        rules: ["followsPartition"]
      },
      absent: {
        text: `If the strategy's \`type\` is RollingUpdate and \`rollingUpdate\` is absent, K is the
          \`status.currentReplicas\` in the StatefulSet.`,
        rules: ["followsPartition"]
      },
      "on-delete": { text: "With OnDelete, K is 0.", rules: ["followsPartition"] }
    },
    source: "stateful_set_utils.go newVersionedStatefulSetPod"
  },
  "sts.replicas.repair": {
    requirements: {
      labels: {
        text: `If the pod's label \`statefulset.kubernetes.io/pod-name\` is not its name, update its \`labels\`: set
          that one and \`apps.kubernetes.io/pod-index\`.`
      },
      others: { text: "Do not restore `controller-revision-hash` or the template's labels." },
      retention: {
        text: "Then apply `sts.retention` to the pod's PVCs.",
        properties: ["stateful-set.claims-follow-retention-policy"]
      }
    },
    notes: [
      `With OrderedReady this step reaches only healthy pods. So the PVC of a terminating pod keeps its owner, even if
        its ordinal is desired again.`
    ],
    source: "stateful_pod_control.go UpdateStatefulPod; stateful_set_utils.go identityMatches, updateIdentity"
  },
  "sts.retention": {
    applies: `This step sets the \`ownerReferences\` of each of a pod's PVCs that exists, from
      \`spec.persistentVolumeClaimRetentionPolicy\`. A reference names the StatefulSet or the pod if its
      \`apiVersion\`, \`kind\` and \`name\` do.`,
    requirements: {
      "never-delete": { text: "Never delete a PVC.", properties: ["stateful-set.needed-claim-not-deleted"] },
      surplus: {
        text: `Unless \`sts.replicas\` has stopped, do this step for every surplus pod, also a terminating one, before
          any is deleted.`,
        properties: ["stateful-set.scaled-down-claim-deleted"]
      },
      namesake: {
        text: "If a reference names the StatefulSet or the pod, but has another `uid`, leave the PVC alone."
      },
      drop: {
        text: "Otherwise drop the references that name either.",
        properties: ["stateful-set.claim-owned-only-by-policy"]
      },
      keep: { text: "Keep all other references." },
      foreign: { text: "If one of the others is a `controller`, add nothing." },
      scaled: {
        text: `Otherwise, if \`whenScaled\` is Delete and the pod is surplus, add a controller reference to the pod,
          with the \`apiVersion\` v1 and the \`kind\` Pod.`,
        properties: ["stateful-set.scaled-down-claim-deleted"]
      },
      "only-surplus": {
        text: "Give no PVC to a pod that is not surplus.",
        properties: ["stateful-set.claim-owned-only-by-policy", "stateful-set.needed-claim-not-deleted"]
      },
      deleted: {
        text: `Otherwise, if \`whenDeleted\` is Delete, add a controller reference to the StatefulSet, in the form of
          \`common.adopt\`.`,
        properties: ["stateful-set.claims-follow-retention-policy"]
      },
      once: { text: "Never add a second reference with the same `uid`." },
      changed: {
        text: "Update the PVC only if the set of its references has changed.",
        unchecked: `An update without a change stores nothing, so no object shows it. Only a loop of them violates
          \`common.quiet\`.`
      }
    },
    notes: ["`sts.replicas` does this step for the desired pods. The garbage collector deletes a PVC with its owner."],
    source: "stateful_set_utils.go isClaimOwnerUpToDate, updateClaimOwnerRefForSetAndPod, hasUnexpectedController"
  }
} satisfies StepTable
