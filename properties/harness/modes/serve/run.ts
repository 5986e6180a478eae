/** plimsoll serve: starts the cluster and its server, reports violations, and gives the verdict when it is stopped. */
import { existsSync, statSync } from "node:fs"
import { join, resolve } from "node:path"
import { isNodeAgent } from "#model/events/replaceable.ts"
import { prepare, type Prepared } from "#harness/manifests/application/prepare.ts"
import { requirePosix } from "#harness/processes/posix.ts"
import { BadInput, readText, writeBytes } from "#harness/report/outcome.ts"
import { runSession } from "#harness/modes/serve/session.ts"
import { blameProperties, serveReport } from "#harness/modes/serve/report.ts"
import { plural } from "#harness/report/terminal.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { readClusterDescription } from "#harness/manifests/cluster-description.ts"
import { readManifestsSync } from "#harness/manifests/render.ts"
import { parseServedFaults } from "#harness/modes/serve/fault-flags.ts"
import { createObjects } from "#harness/modes/serve/initial-objects.ts"
import { isOwnKubeconfig, kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import type { Profile } from "#harness/external/server/profile-names.ts"
import { defaultCluster, sessionInput } from "#harness/modes/serve/session-input.ts"
import { componentNamed, withoutComponent } from "#harness/external/server/without.ts"
import { judging } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { ServeFlags } from "#harness/modes/serve/flags.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { checkExpectationsFile } from "#harness/files/expectations.ts"
import type { Report } from "#harness/report/report.ts"
import { loadSnapshot } from "#harness/manifests/snapshot.ts"
import { preparedSnapshot } from "#harness/manifests/snapshot/prepared.ts"
import { releaseInFlag } from "#harness/options/kubernetes-flag.ts"
import { withStatedRelease } from "#harness/manifests/kubernetes-release.ts"
import { programNetwork } from "#harness/external/private-network.ts"

const whatIsServed = (profile: Profile, { replaced, workers }: Topology): string =>
  profile === "cluster" ? `cluster of ${plural(workers.length, "node")}${replaced ? ` without ${replaced}` : ""}`
    : `API server${profile === "api" ? "" : " with garbage collection and namespace deletion"}`

/** The cluster of a snapshot, or one to which the manifests are applied. */
const initialCluster = async (flags: ServeFlags): Promise<Prepared> => {
  const { cluster, filename, keepContents, profile, secretValues, without } = flags
  const kubernetes = releaseInFlag(flags.kubernetes)
  const options = { cluster, keepContents, kubernetes, secretValues }
  const snapshot = profile === "cluster" ? await loadSnapshot(filename, options) : undefined
  if (snapshot !== undefined && without !== undefined) {
    throw new BadInput({ message: "--without needs manifests, and -f names a snapshot" })
  }
  if (snapshot !== undefined) return preparedSnapshot(snapshot)
  const notes: Array<string> = []
  const manifests = filename.length === 0 ? [] : readManifestsSync(filename, (note) => notes.push(note), { kubernetes })
  const described = cluster === undefined ? defaultCluster : readClusterDescription(cluster)
  const prepared = prepare(manifests, { hasControllers: true, cluster: withStatedRelease(described, kubernetes) })
  return { ...prepared, notes: [...notes, ...prepared.notes] }
}

export const serveCluster = async (given: ServeFlags, context: ModeContext): Promise<Report> => {
  const { out: { path: out }, say } = context
  const { host, port, profile, properties, kubeconfig = join(out, "kubeconfig") } = given
  if (given.cluster !== undefined && profile !== "cluster") {
    throw new BadInput({ message: `--cluster describes nodes, and --profile ${profile} has none` })
  }
  if (given.without !== undefined && profile !== "cluster") {
    throw new BadInput({ message: `--without cannot be combined with --profile ${profile}` })
  }
  const { command } = given
  if (command.length > 0) requirePosix("serve -- COMMAND")
  const faults = parseServedFaults(given.faults, { hasCommand: command.length > 0, hasNodes: profile === "cluster" })
  const prepared = await initialCluster(given)
  const replaced = given.without === undefined ? undefined : componentNamed(given.without)
  if (replaced === "etcd" || isNodeAgent(replaced)) {
    throw new BadInput({ message: `serve cannot leave out ${replaced}; use check --without ${replaced}` })
  }
  const whole = sessionInput(given.seed, { profile, topology: prepared.application.topology })
  // The external process does not take part in the time that is simulated after a session.
  const input = replaced === undefined ? whole : { ...withoutComponent(whole, replaced), healed_ms: 0 }
  if (existsSync(kubeconfig) && statSync(kubeconfig).isFile() && !isOwnKubeconfig(readText(kubeconfig))) {
    throw new BadInput({ message: `${kubeconfig} exists, and plimsoll serve did not write it; ` +
      "name a new file with --kubeconfig" })
  }
  checkExpectationsFile(properties, { objects: prepared.application.objects, isComplete: false })
  const { options: checks, selection } = judging(undefined, await loadChoice({ properties }))
  let ownRequests = 0
  const served = await runSession({
    input, checks, port, listening: { host }, properties, out, say, endsWithParent: given.endWithParent, faults,
    signal: context.signal, secretValues: given.secretValues,
    owns: command.length === 0 ? undefined : { command, network: await programNetwork(given) },
    onReady: async (server, cluster) => {
      await createObjects(cluster, prepared, profile === "cluster")
      ownRequests = cluster.requests
      writeBytes(kubeconfig, kubeconfigOf(server), true)
      const skipped = prepared.kindsWithoutDefinition
        .map((kind) => `skipped, because the manifests lack their CustomResourceDefinition: ${kind}`)
      for (const note of [...prepared.notes, ...skipped]) say(`Note: ${note}`)
      say(`Serving a simulated ${whatIsServed(profile, input.topology)} at ${server.url}\n\n` +
        `  export KUBECONFIG=${resolve(kubeconfig).replace(/[^\w./-]/g, "\\$&")}\n\n` +
        "Ctrl-C ends the session and prints the verdict.\n")
    }
  })
  blameProperties([served], selection)
  // These include what the manifests leave open about the cluster, such as a storage driver.
  const ofManifests = profile === "cluster" ? prepared.application.fieldUses ?? [] : []
  const session = { ...served, fieldUses: [...ofManifests, ...served.fieldUses] }
  const isSilent = command.length > 0 && session.requests === ownRequests
  const undecided = isSilent ? [`${command[0]} sent no request, so nothing of it was checked`] : session.undecided
  if (input.topology.snapshot === undefined) return serveReport({ ...session, undecided }, selection, properties)
  const reasons = selection.own.length > 0 ? [] : ["a cluster from a snapshot is checked only against --properties"]
  const ofSnapshot = { ...session, undecided: [...undecided, ...reasons] }
  return serveReport(ofSnapshot, { ...selection, all: selection.own }, properties)
}
