/** Creates the manifests, starts the controller, and waits until tests can use it. */
import { definitions } from "#model/kinds/catalogue.ts"
import type { Setup, Surroundings, TestCluster } from "#harness/modes/controller/e2e/test-cluster.ts"
import { isErrorLine } from "#harness/modes/controller/trials/log.ts"
import {
  filesOfOtherContainers,
  missingDefinitions,
  startError
} from "#harness/modes/controller/trials/shipped/start-problems.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { createObjects } from "#harness/modes/serve/initial-objects.ts"

/** ASSUMED: a controller that is not ready by then lacks something. Its pod's own delay does not count. */
const ready_max_ms = 60_000
/** ASSUMED: some controllers exit once they have written their certificates. */
const exits_max = 2
const poll_ms = 250
const established_max_ms = 5_000

const areEstablished = (cluster: LiveCluster): boolean =>
  [...cluster.committed(definitions).keys()].every((name) =>
    cluster.resources().some(({ group, plural }) => name === `${plural}.${group}`)
  )

/** Makes the changes that `check` makes for a controller that does not start. Returns false if there are none. */
const adapt = async ({ cluster, conduct, controller }: TestCluster, { input, say }: Setup): Promise<boolean> => {
  const { lines } = conduct.log
  const missing = missingDefinitions({ log: lines.filter(isErrorLine) }).filter(
    ({ metadata }) => !cluster.committed(definitions).has(metadata.name)
  )
  for (const { metadata } of missing) say(`Note: added the CustomResourceDefinition ${metadata.name} as a stand-in`)
  await createObjects(cluster, input, true, missing)
  const { installation } = controller
  if (installation === undefined) return missing.length > 0
  const files = filesOfOtherContainers({ cause: "", log: lines }, input.shipped!).filter(
    (file) => !installation.absentFiles.includes(file)
  )
  for (const file of files) say(`Note: left out the argument ${file}, because another container writes that file`)
  installation.absentFiles = [...installation.absentFiles, ...files]
  return missing.length + files.length > 0
}

const awaitReadiness = async (test: TestCluster, setup: Setup, signal: AbortSignal): Promise<void> => {
  const { cluster, conduct, controller } = test
  const { executable, input } = setup
  const failure = (cause: string): BadInput =>
    startError({ cause, log: conduct.log.lines }, { executable, shipped: input.shipped, virtual: cluster.host })
  const end_ms = cluster.clock.now_ms() + ready_max_ms + controller.probeDelay_ms
  let explainedExits = 0
  while (!(await cluster.clock.until(() => signal.aborted, poll_ms)) && !signal.aborted) {
    if (await adapt(test, setup)) explainedExits = conduct.exits.length
    if (conduct.exits.length - explainedExits > exits_max) throw failure(`it exited ${conduct.exits.at(-1)}`)
    const obstacle = (await controller.whyNotReady()) ?? (conduct.requests > 0 ? undefined : "it sent no request")
    if (obstacle === undefined) return
    if (cluster.clock.now_ms() < end_ms) continue
    if (conduct.requests === 0 || !controller.process.isRunning) throw failure(obstacle)
    return conduct.warn("controller.not-ready", `the tests began before the controller was ready: ${obstacle}`)
  }
}

/** Rejects with BadInput if the controller does not start. */
export const install = async (test: TestCluster, setup: Setup, { onFailure, signal }: Surroundings): Promise<void> => {
  const { cluster, controller, world } = test
  const { input } = setup
  await world?.start()
  await createObjects(cluster, input, true, input.installed)
  // controller-runtime looks for a missing kind only every ten seconds.
  await cluster.clock.until(() => areEstablished(cluster), established_max_ms)
  controller.run().catch(onFailure)
  await awaitReadiness(test, setup, signal)
  if (!signal.aborted) await createObjects(cluster, input, true, input.later)
}
