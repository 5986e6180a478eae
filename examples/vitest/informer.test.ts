import { AppsV1Api, CoreV1Api, KubeConfig, makeInformer } from "@kubernetes/client-node"
import { cluster } from "plimsoll"
import { expect, it, onTestFinished } from "vitest"

it("an informer follows the pods of a Deployment", { timeout: 120_000 }, async () => {
  const { advance, kubeconfig, stop } = await cluster()
  // stop() rejects if a property was violated.
  onTestFinished(async () => void await stop())
  const config = new KubeConfig()
  config.loadFromFile(kubeconfig)
  const [core, apps, namespace] = [config.makeApiClient(CoreV1Api), config.makeApiClient(AppsV1Api), "default"]
  const pods = makeInformer(config, `/api/v1/namespaces/${namespace}/pods`, () => core.listNamespacedPod({ namespace }))
  await pods.start()
  onTestFinished(() => pods.stop())
  const phases = () => pods.list().map(({ status }) => status?.phase)

  const labels = { app: "web" }
  await apps.createNamespacedDeployment({ namespace, body: { metadata: { name: "web" }, spec: {
    replicas: 2, selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } }
  } } })
  await advance(60)
  await expect.poll(phases, { timeout: 30_000 }).toEqual(["Running", "Running"])

  await apps.deleteNamespacedDeployment({ namespace, name: "web" })
  await advance(60)
  await expect.poll(phases, { timeout: 30_000 }).toEqual([])
})
