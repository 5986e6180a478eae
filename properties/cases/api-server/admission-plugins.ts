/** Source: the plugins of these names in kubernetes plugin/pkg/admission, v1.36. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, createPod, type Fields, invalid, named } from "#harness/generate/sessions/steps.ts"
import { later, onePodWith, pod } from "#properties/cases/api-server/objects.ts"
import type { Situation } from "#properties/cases/case.ts"
import { claimSpec, controllerManager, counted, elsewhere, manual, own } from "#properties/cases/objects.ts"

const limitRange = (limit: Fields): SessionStep => create("limitranges", named("range", { spec: { limits: [limit] } }))
const cpu = (requests: string, limits = requests): Fields => ({
  resources: { requests: { cpu: requests }, limits: { cpu: limits } }
})
const claim = (name: string, storage: string): SessionStep =>
  create(
    "persistentvolumeclaims",
    named(name, { spec: { ...claimSpec, storageClassName: "", resources: { requests: { storage } } } })
  )

const limitRanger: ReadonlyArray<Situation> = [
  {
    name: "A LimitRange gives a container its default request and limit",
    given: [
      limitRange({ type: "Container", default: { cpu: "2" }, defaultRequest: { cpu: "1" } }),
      later(pod("plain")),
      pod("explicit", {}, cpu("3"))
    ],
    ends: [...onePodWith({ containers: [cpu("1", "2")] }), ...onePodWith({ containers: [cpu("3")] })]
  },
  ...["Container", "Pod"].map((type) => ({
    name: `A LimitRange of the type ${type} admits only what is within its bounds`,
    given: [
      limitRange({ type, min: { cpu: "1" }, max: { cpu: "4" }, maxLimitRequestRatio: { cpu: "2" } }),
      later(pod("least", {}, cpu("1", "2"))),
      pod("most", {}, cpu("4")),
      invalid(pod("small", {}, cpu("999m"))),
      invalid(pod("large", {}, cpu("4", "4001m"))),
      invalid(pod("bursting", {}, cpu("1", "3")))
    ],
    ends: counted("pods", 2)
  })),
  {
    name: "A LimitRange bounds the size of a claim",
    given: [
      limitRange({ type: "PersistentVolumeClaim", min: { storage: "2Gi" }, max: { storage: "4Gi" } }),
      later(claim("fits", "2Gi")),
      invalid(claim("small", "1Gi")),
      invalid(claim("large", "5Gi"))
    ],
    ends: counted("persistentvolumeclaims", 1)
  }
]

const runtimeClassName = own("sandbox")
const runtimeClass = (rest: Fields): SessionStep =>
  create("runtimeclasses", named(runtimeClassName, { handler: "sandbox", ...rest }))
const overhead = { cpu: "250m" }
const toleration = { key: "sandbox", operator: "Exists" }

const runtimeClasses: ReadonlyArray<Situation> = [
  {
    name: "A pod gets the overhead of its RuntimeClass, and may state no other",
    given: [
      runtimeClass({ overhead: { podFixed: overhead } }),
      later(pod("plain", { runtimeClassName })),
      pod("same", { runtimeClassName, overhead }),
      invalid(pod("other", { runtimeClassName, overhead: { cpu: "1" } })),
      invalid(pod("classless", { overhead })),
      invalid(pod("unknown", { runtimeClassName: own("absent") }))
    ],
    ends: counted("pods", 2, { spec: { overhead } })
  },
  {
    name: "A pod gets the selector and the tolerations of its RuntimeClass",
    given: [
      runtimeClass({ scheduling: { nodeSelector: { runtime: "sandbox" }, tolerations: [toleration] } }),
      later(pod("merged", { runtimeClassName, nodeSelector: { disk: "fast" } })),
      invalid(pod("conflicting", { runtimeClassName, nodeSelector: { runtime: "plain" } }))
    ],
    ends: onePodWith({ nodeSelector: { runtime: "sandbox", disk: "fast" }, tolerations: [toleration] })
  }
]

const secrets = (name: string): Fields => ({ imagePullSecrets: [{ name }] })
const priorityClassName = own("high")

const others: ReadonlyArray<Situation> = [
  {
    name: "A pod without pull secrets gets those of its ServiceAccount, which must exist",
    given: [
      create("serviceaccounts", named("puller", secrets("shared"))),
      later(pod("plain", { serviceAccountName: "puller" })),
      pod("explicit", { serviceAccountName: "puller", ...secrets("own") }),
      invalid(pod("unknown", { serviceAccountName: "absent" }))
    ],
    ends: [...onePodWith(secrets("shared")), ...onePodWith(secrets("own"))]
  },
  {
    name: "A pod in a new namespace waits for the default ServiceAccount",
    given: [create("namespaces", named(elsewhere)), createPod("first", manual(), {}, { namespace: elsewhere })],
    faults: [{ type: "process.pause", process: controllerManager, at_ms: -100, duration_ms: 500 }],
    ends: onePodWith({ serviceAccountName: "default" })
  },
  {
    name: "A pod's own choice about the token overrides that of its ServiceAccount",
    given: [
      create("serviceaccounts", named("quiet", { automountServiceAccountToken: false })),
      later(pod("plain", { serviceAccountName: "quiet" })),
      pod("mounting", { serviceAccountName: "quiet", automountServiceAccountToken: true })
    ],
    ends: counted("pods", 1, { metadata: { name: "plain" }, spec: { volumes: null } }).concat(
      onePodWith({ volumes: [{ projected: {} }] })
    )
  },
  {
    name: "A pod gets the priority of its PriorityClass, and may state no other",
    given: [
      create("priorityclasses", named(priorityClassName, { value: 7, preemptionPolicy: "Never" })),
      later(pod("high", { priorityClassName })),
      pod("critical", { priorityClassName: "system-node-critical" }),
      invalid(pod("other-value", { priorityClassName, priority: 8 })),
      invalid(pod("other-policy", { priorityClassName, preemptionPolicy: "PreemptLowerPriority" })),
      invalid(pod("unknown", { priorityClassName: own("absent") }))
    ],
    ends: [...onePodWith({ priority: 7, preemptionPolicy: "Never" }), ...onePodWith({ priority: 2_000_001_000 })]
  }
]

export const admissionPlugins: ReadonlyArray<Situation> = [...limitRanger, ...runtimeClasses, ...others]
