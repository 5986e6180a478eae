/** The flags of `e2e`. */
import { controllerFlags } from "#harness/modes/controller/flags.ts"
import { text, toggle, type ValuesOf } from "#harness/options/mode.ts"
import { applicationFlags, command, filename, renderingFlags } from "#harness/options/shared-flags.ts"
import { programFlags } from "#harness/external/program-flags.ts"
import { serveFlags, sessionFlags } from "#harness/modes/serve/flags.ts"

const { administrator, config, deployment, world } = controllerFlags

export const e2eFlags = {
  command: command("the command that runs the tests, such as go test ./test/e2e"),
  ...programFlags,
  go: text("Build this Go package for virtual time, and run it as the controller"),
  controller: text("The controller's command line as one word, or with --go its arguments"),
  filename: filename("The controller's manifests or chart, and other objects that the tests expect"),
  ...renderingFlags,
  namespace: applicationFlags.namespace,
  deployment: {
    ...deployment,
    description: "Run it as the pod of this Deployment: NAME, NAME/CONTAINER or none (default: found)"
  },
  administrator,
  config,
  world: { ...world, description: "How other servers respond to the controller (default: answers)" },
  cluster: serveFlags.cluster,
  ...sessionFlags,
  faults: text(
    "Inject faults at the controller's writes: all, or a list of faults, rate=N, verb=, resource= and manager="
  ),
  hostNetwork: toggle("Let the tests, and a controller in real time, reach the host's network")
}
export type E2eFlags = ValuesOf<typeof e2eFlags>
