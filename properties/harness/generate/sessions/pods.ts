/** Sessions about the kubelet: probe handlers, projected files, environment variables and changes to running pods. */
import * as fc from "fast-check"
import {
  after, container, create, createPod, type Fields, inStages, labelled, named, nodesOf, patch, podSpecWith, remove,
  type Sessions, strategic
} from "#harness/generate/sessions/steps.ts"

const handlers: ReadonlyArray<Fields> = [
  { httpGet: { port: "web" } }, { httpGet: { port: "absent" } }, { grpc: { port: 8080 } },
  { httpGet: { host: "localhost", port: 8080 } }, { tcpSocket: { host: "127.0.0.1", port: 8080 } },
  { httpGet: { host: "192.0.2.1", port: 8080 } }, { exec: { command: ["absent"] } }
]
const probed = (handler: Fields, hostNetwork: boolean): Fields => podSpecWith(hostNetwork ? { hostNetwork } : {},
  container({ ports: [{ name: "web", containerPort: 8080 }], readinessProbe: { ...handler, periodSeconds: 5 } }))

const fields = ["metadata.name", "metadata.labels", "metadata.labels['app']", "metadata.labels['absent']",
  "metadata.annotations"].map((fieldPath, i) => ({ path: `field-${i}`, fieldRef: { fieldPath } }))
const sources = (optional: boolean): ReadonlyArray<Fields> => [
  { downwardAPI: { items: [...fields,
    { path: "cpu", resourceFieldRef: { containerName: "main", resource: "requests.cpu" } }] } },
  { configMap: { name: "kube-root-ca.crt" } }, { secret: { name: "empty" } },
  { configMap: { name: "late", optional, items: [{ key: "first", path: "first" }, { key: "second", path: "second" }] } }
]
const fromLate = (key: string): Fields => ({ name: key, valueFrom: { configMapKeyRef: { name: "late", key } } })
const reader = (optional: boolean): Fields => podSpecWith(
  { volumes: [{ name: "files", projected: { sources: sources(optional) } }] },
  container({ volumeMounts: [{ name: "files", mountPath: "/files" }] }, { kind: "server", write_ms: 15_000 }))

const requesting = (requests: Fields): Fields => container({ resources: { requests, limits: requests } })

const [nonRoot, asRoot] = [{ runAsNonRoot: true }, { runAsUser: 0 }]
const secured = (ofPod: Fields, ofContainer: Fields): Fields =>
  podSpecWith({ securityContext: ofPod }, container({ securityContext: ofContainer }))

export const podSessions: Sessions = {
  /** The kubelet refuses both containers. The user may correct the image. */
  "pod.refusedContainers": () => fc.boolean().chain((isCorrected) => inStages(
    [createPod("misnamed", podSpecWith({}, container({ image: "registry.example/Team/web:1" }))),
      createPod("root", isCorrected ? secured(nonRoot, asRoot) : secured(asRoot, nonRoot))],
    isCorrected ? [patch("pods", "misnamed", { spec: { containers: [container()] } }, strategic)] : [])),
  "pod.probeHandlers": () => fc.tuple(fc.shuffledSubarray([...handlers], { minLength: 2, maxLength: 3 }), fc.boolean())
    .chain(([some, hostNetwork]) => inStages(
      some.map((handler, i) => createPod(`probed-${i}`, probed(handler, hostNetwork && i === 0))),
      some.map((_, i) => after(3_000, remove("pods", `probed-${i}`))))),
  /** A key that both pods need comes late. */
  "pod.lateKey": () => fc.boolean().chain((optional) => inStages(
    [create("secrets", named("empty")), create("configmaps", named("late", { data: { first: "1" } })),
      createPod("files", reader(optional), { labels: labelled("files") }),
      createPod("variables", podSpecWith({}, container({ env: ["first", "second"].map(fromLate) })))],
    [patch("configmaps", "late", { data: { second: "2" } })],
    [after(10_000, remove("pods", "files")), remove("pods", "variables")])),
  /** The kubelet alone admits a pod that names its node. */
  "pod.otherResources": (scene) => nodesOf(scene).chain(([nodeName]) => inStages(
    [createPod("device-0", podSpecWith({ nodeName }, requesting({ "example.com/device": "1" }))),
      createPod("device-1", podSpecWith({}, requesting({ "example.com/device": "1" }))),
      createPod("pages", podSpecWith({ nodeName }, requesting({ "hugepages-2Mi": "4Mi", memory: "64Mi" }))),
      createPod("disk", podSpecWith({}, requesting({ "ephemeral-storage": "1Mi" })))],
    ["device-0", "device-1", "pages", "disk"].map((name) => remove("pods", name)))),
  /** Changes the fields that are mutable in a running pod. */
  "pod.mutableFields": () => inStages([createPod("changed")],
    [patch("pods", "changed", { spec: { containers: [{ name: "main", image: "web:2" }] } }, strategic)],
    [patch("pods", "changed", { spec: { activeDeadlineSeconds: 20 } })]),
  /** The pod has no volume at all, and its containers are not in the order of their names. */
  "pod.withoutToken": () => inStages([createPod("tokenless", podSpecWith({ automountServiceAccountToken: false,
    containers: [container(), container({ name: "helper" }, { kind: "server", ports: [9000] })] })),
  createPod("token", podSpecWith({ volumes: [{ name: "files", projected: { sources: [
    { serviceAccountToken: { path: "token" } }, { downwardAPI: {} }] } }] },
  container({ volumeMounts: [{ name: "files", mountPath: "/files" }] })))],
  [after(5_000, remove("pods", "tokenless")), remove("pods", "token")])
}
