/** The valid objects of which the differential test changes one field. */
import { builtInKind, locate } from "#model/kinds/catalogue.ts"
import { claimSpec, container, labels, selector } from "#harness/dev/fidelity/differential/valid-values.ts"

export const namespace = "differential"

export interface Subject {
  readonly name: string
  /** The URL path of the object's collection. */
  readonly collection: string
  /** A name in schemas.json. */
  readonly schema: string
  readonly object: object
}

const subject = (name: string, apiVersion: string, kind: string, fields: object): Subject => {
  const { resource } = locate(apiVersion, kind)!
  const { namespaced, schema } = builtInKind(resource)!
  const prefix = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`
  const scope = namespaced ? `/namespaces/${namespace}` : ""
  const collection = `${prefix}${scope}/${resource.split(".")[0]}`
  return { name, collection, schema, object: { apiVersion, kind, metadata: { name }, ...fields } }
}

const pod = {
  containers: [container],
  automountServiceAccountToken: false,
  volumes: [
    { name: "first", emptyDir: {} },
    { name: "data", emptyDir: {} },
    { name: "disk", persistentVolumeClaim: { claimName: "disk" } }
  ]
}
const templateWith = (fields: object): object => ({ metadata: { labels }, spec: { ...pod, ...fields } })
const template = templateWith({})
const sidecar = { ...container, name: "sidecar", restartPolicy: "Always" }
const job = { template: templateWith({ restartPolicy: "Never" }) }
const service = {
  selector: labels,
  ports: [
    { name: "http", port: 80 },
    { name: "https", port: 443 }
  ]
}
const backend = { service: { name: "web", port: { number: 80 } } }

const definition = {
  group: "example.com",
  scope: "Namespaced",
  names: { plural: "kettles", kind: "Kettle" },
  versions: [
    {
      name: "v1",
      served: true,
      storage: true,
      schema: {
        openAPIV3Schema: {
          type: "object",
          properties: {
            spec: { type: "object", properties: { colour: { type: "string" } } },
            size: { type: "integer" },
            title: { type: "string", maxLength: 20 },
            tags: { type: "array", maxItems: 5, items: { type: "string", maxLength: 20 } }
          }
        }
      }
    }
  ]
}

export const subjects: ReadonlyArray<Subject> = [
  subject("pod", "v1", "Pod", { metadata: { name: "pod", labels }, spec: pod }),
  subject("gated-pod", "v1", "Pod", { spec: { ...pod, schedulingGates: [{ name: "wait" }], os: { name: "linux" } } }),
  subject("template", "v1", "PodTemplate", { template: templateWith({ os: { name: "windows" } }) }),
  subject("controller", "v1", "ReplicationController", { spec: { template } }),
  subject("replica-set", "apps/v1", "ReplicaSet", { spec: { selector, template: templateWith({ hostUsers: false }) } }),
  subject("deployment", "apps/v1", "Deployment", {
    spec: { selector, template: templateWith({ initContainers: [sidecar] }) }
  }),
  subject("stateful-set", "apps/v1", "StatefulSet", { spec: { selector, template, serviceName: "web" } }),
  subject("daemon-set", "apps/v1", "DaemonSet", {
    spec: { selector, template: templateWith({ hostNetwork: true, hostPID: true }) }
  }),
  subject("job", "batch/v1", "Job", { spec: job }),
  subject("indexed-job", "batch/v1", "Job", { spec: { ...job, completionMode: "Indexed", completions: 3 } }),
  subject("cron-job", "batch/v1", "CronJob", { spec: { schedule: "0 * * * *", jobTemplate: { spec: job } } }),
  subject("service", "v1", "Service", { spec: service }),
  subject("headless", "v1", "Service", { spec: { ...service, clusterIP: "None" } }),
  subject("balancer", "v1", "Service", { spec: { ...service, type: "LoadBalancer", externalTrafficPolicy: "Local" } }),
  subject("alias", "v1", "Service", { spec: { type: "ExternalName", externalName: "example.com" } }),
  subject("ingress", "networking.k8s.io/v1", "Ingress", {
    spec: { rules: [{ host: "example.com", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] }
  }),
  subject("ingress-class", "networking.k8s.io/v1", "IngressClass", { spec: { controller: "example.com/ingress" } }),
  subject("policy", "networking.k8s.io/v1", "NetworkPolicy", { spec: { podSelector: selector } }),
  subject("claim", "v1", "PersistentVolumeClaim", { spec: claimSpec }),
  subject("volume", "v1", "PersistentVolume", {
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      csi: { driver: "example.com", volumeHandle: "a" }
    }
  }),
  subject("storage-class", "storage.k8s.io/v1", "StorageClass", { provisioner: "example.com/disk" }),
  subject("driver", "storage.k8s.io/v1", "CSIDriver", { spec: {} }),
  subject("autoscaler", "autoscaling/v2", "HorizontalPodAutoscaler", {
    spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } }
  }),
  subject("budget", "policy/v1", "PodDisruptionBudget", { spec: { selector, minAvailable: 1 } }),
  subject("kettles.example.com", "apiextensions.k8s.io/v1", "CustomResourceDefinition", { spec: definition })
]
