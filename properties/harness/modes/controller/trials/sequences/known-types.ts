/** Meaningful values of Kubernetes' own types. A definition spells such a type out, so its fields identify it. */
import type { FieldSchema } from "#harness/modes/controller/trials/sequences/schemas.ts"

export interface KnownType {
  /** A schema with all of these fields is of this type. */
  readonly signature: ReadonlyArray<string>
  /** The type is edited as a whole, with these values. */
  readonly values?: ReadonlyArray<object>
  /** Only these of its fields are edited. */
  readonly fields?: ReadonlyArray<string>
}

const labels = { matchLabels: { tier: "alpha" } }
const container = { name: "extra", image: "example.com/extra:1.0" }
const replicated = {
  selector: labels,
  template: { metadata: { labels: labels.matchLabels }, spec: { containers: [container] } }
}
const onLinux = { matchExpressions: [{ key: "kubernetes.io/os", operator: "In", values: ["linux"] }] }
const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [onLinux] } }
const podTerm = { labelSelector: labels, topologyKey: "kubernetes.io/hostname" }
const podAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 10, podAffinityTerm: podTerm }] }
const spread = { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "ScheduleAnyway" }
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
const resources = (cpu: string, memory: string): object => ({ requests: { cpu, memory }, limits: { memory } })
const probe = (periodSeconds: number): object => ({ exec: { command: ["true"] }, periodSeconds })

const knownTypes: ReadonlyArray<KnownType> = [
  {
    signature: ["containers", "restartPolicy", "nodeSelector"],
    fields: [
      "containers",
      "initContainers",
      "nodeSelector",
      "tolerations",
      "affinity",
      "securityContext",
      "serviceAccountName",
      "terminationGracePeriodSeconds",
      "volumes"
    ]
  },
  {
    signature: ["image", "name", "terminationMessagePath"],
    values: [container, { ...container, name: "further" }],
    fields: ["image", "args", "env", "ports", "resources", "readinessProbe"]
  },
  {
    signature: ["backoffLimit", "completions", "template"],
    values: [{ template: { spec: { restartPolicy: "Never", containers: [container] } } }],
    fields: ["template", "backoffLimit", "parallelism", "completions"]
  },
  {
    signature: ["progressDeadlineSeconds", "selector", "template"],
    values: [replicated],
    fields: ["replicas", "template"]
  },
  {
    signature: ["volumeClaimTemplates", "selector", "template", "ordinals"],
    values: [replicated],
    fields: ["replicas", "template"]
  },
  { signature: ["clusterIPs", "ports", "sessionAffinity"], fields: ["type", "ports", "sessionAffinity"] },
  { signature: ["finalizers", "labels", "annotations"], fields: ["labels", "annotations"] },
  {
    signature: ["accessModes", "resources", "volumeMode"],
    values: [claimSpec, { ...claimSpec, resources: { requests: { storage: "2Gi" } } }]
  },
  { signature: ["limits", "requests"], values: [resources("100m", "128Mi"), resources("200m", "256Mi")] },
  {
    signature: ["name", "value", "valueFrom"],
    values: [
      { name: "ALPHA", value: "one" },
      { name: "BETA", valueFrom: { secretKeyRef: { name: "alpha", key: "password" } } }
    ]
  },
  {
    signature: ["configMapRef", "prefix", "secretRef"],
    values: [{ configMapRef: { name: "alpha" } }, { secretRef: { name: "alpha" } }]
  },
  {
    signature: ["effect", "key", "operator", "tolerationSeconds"],
    values: ["alpha", "beta"].map((key) => ({ key, operator: "Exists", effect: "NoSchedule" }))
  },
  {
    signature: ["nodeAffinity", "podAffinity", "podAntiAffinity"],
    values: [{ nodeAffinity }, { podAntiAffinity: podAffinity }]
  },
  { signature: ["nodeSelectorTerms"], values: [{ nodeSelectorTerms: [onLinux] }] },
  { signature: ["labelSelector", "topologyKey", "namespaceSelector"], values: [podTerm] },
  {
    signature: ["maxSkew", "topologyKey", "whenUnsatisfiable"],
    values: [spread, { ...spread, topologyKey: "kubernetes.io/hostname" }].map((one) => ({
      ...one,
      labelSelector: labels
    }))
  },
  { signature: ["exec", "httpGet", "periodSeconds"], values: [probe(5), probe(7)] },
  { signature: ["postStart", "preStop"], values: [{ preStop: { exec: { command: ["true"] } } }] },
  { signature: ["fsGroup", "runAsUser", "sysctls"], values: [{ runAsUser: 1000, fsGroup: 1000 }, { runAsUser: 2000 }] },
  {
    signature: ["allowPrivilegeEscalation", "capabilities", "runAsUser"],
    values: [{ runAsUser: 1000, allowPrivilegeEscalation: false }, { runAsUser: 2000 }]
  },
  {
    signature: ["name", "emptyDir", "hostPath", "configMap"],
    values: [
      { name: "alpha", emptyDir: {} },
      { name: "beta", configMap: { name: "alpha" } }
    ]
  },
  { signature: ["mountPath", "name", "subPath"], values: [{ name: "alpha", mountPath: "/alpha" }] },
  {
    signature: ["containerPort", "hostPort", "protocol"],
    values: [7001, 7002].map((port) => ({ name: `port-${port}`, containerPort: port, protocol: "TCP" }))
  },
  {
    signature: ["nodePort", "port", "targetPort", "appProtocol"],
    values: [7001, 7002].map((port) => ({ name: `port-${port}`, port, protocol: "TCP" }))
  },
  { signature: ["hostnames", "ip"], values: [{ ip: "192.0.2.1", hostnames: ["alpha.example.com"] }] },
  { signature: ["nameservers", "options", "searches"], values: [{ searches: ["example.com"] }] },
  { signature: ["matchExpressions", "matchLabels"], values: [labels, { matchLabels: { tier: "beta" } }, {}] },
  {
    signature: ["key", "name", "optional"],
    values: ["alpha", "beta"].map((name) => ({ name, key: "password" }))
  }
]

/** An operator's own type may have such fields among many others, and is then edited field by field. */
const smallType_max = 4

export const knownTypeOf = ({ properties = {} }: FieldSchema): KnownType | undefined =>
  knownTypes.find(({ signature }) => {
    const isSmall = signature.length <= 2 || signature[0] === "key" || signature[1] === "value"
    return (
      signature.every((name) => name in properties) && (!isSmall || Object.keys(properties).length <= smallType_max)
    )
  })
