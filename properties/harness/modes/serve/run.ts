/** plimsoll serve: starts the cluster and its server, reports violations, and gives the verdict when it is stopped. */
import { existsSync, statSync } from "node:fs"
import { join, resolve } from "node:path"
import { prepare } from "#properties/harness/application/prepare.ts"
import { BadInput, exitCodes, readText, writeText } from "#properties/harness/report/outcome.ts"
import { runSession } from "#properties/harness/modes/serve/session.ts"
import { summaryOf } from "#properties/harness/modes/serve/report.ts"
import { plural } from "#properties/harness/report/terminal.ts"
import type { Topology } from "#properties/harness/generators/run-input.ts"
import { readClusterDescription } from "#properties/harness/read/cluster-description.ts"
import { readManifestsSync } from "#properties/harness/read/manifests.ts"
import { parseServedFaults } from "#properties/harness/serve/fault-flags.ts"
import { createObjects } from "#properties/harness/serve/initial-objects.ts"
import { isOwnKubeconfig, kubeconfigOf } from "#properties/harness/serve/kubeconfig.ts"
import type { Profile } from "#properties/harness/serve/profile-names.ts"
import { defaultCluster, sessionInput } from "#properties/harness/serve/session-input.ts"
import { componentNamed, withoutComponent } from "#properties/harness/serve/without.ts"

export interface ServeFlags {
  readonly profile: Profile
  readonly cluster: string | undefined
  readonly without: string | undefined
  readonly filename: ReadonlyArray<string>
  readonly command: ReadonlyArray<string>
  readonly faults: string | undefined
  readonly host: string
  readonly port: number | undefined
  readonly kubeconfig: string | undefined
  readonly seed: number
  readonly properties: string | undefined
  readonly out: string
  readonly endWithParent: boolean
  readonly json: boolean
}

const whatIsServed = (profile: Profile, { replaced, workers }: Topology): string =>
  profile === "cluster" ? `cluster of ${plural(workers.length, "node")}${replaced ? ` without ${replaced}` : ""}`
    : `API server${profile === "api" ? "" : " with garbage collection and namespace deletion"}`

/** Resolves to the exit code. */
export const serveCluster = async (given: ServeFlags): Promise<number> => {
  const { filename, host, json, out, port, profile, properties, kubeconfig = join(out, "kubeconfig") } = given
  const say = json ? console.error : console.log
  if (given.cluster !== undefined && profile !== "cluster") {
    throw new BadInput({ message: `--cluster describes nodes, and --profile ${profile} has none` })
  }
  if (given.without !== undefined && profile !== "cluster") {
    throw new BadInput({ message: `--without cannot be combined with --profile ${profile}` })
  }
  const { command } = given
  const faults = parseServedFaults(given.faults, { hasCommand: command.length > 0, hasNodes: profile === "cluster" })
  const notes: Array<string> = []
  const prepared = prepare(filename.length === 0 ? [] : readManifestsSync(filename, (note) => notes.push(note)),
    { cluster: given.cluster === undefined ? defaultCluster : readClusterDescription(given.cluster) })
  const whole = sessionInput(given.seed, { profile, topology: prepared.application.topology })
  // The external process does not take part in the time that is simulated after a session.
  const input = given.without === undefined ? whole
    : { ...withoutComponent(whole, componentNamed(given.without)), healed_ms: 0 }
  if (existsSync(kubeconfig) && statSync(kubeconfig).isFile() && !isOwnKubeconfig(readText(kubeconfig))) {
    throw new BadInput({ message: `${kubeconfig} exists, and plimsoll serve did not write it; ` +
      "name a new file with --kubeconfig" })
  }
  const session = await runSession({
    input, port, listening: { host }, properties, out, say, endsWithParent: given.endWithParent, faults,
    owns: command.length === 0 ? undefined : { command, kubeconfig: resolve(kubeconfig) },
    onReady: async (server, cluster) => {
      await createObjects(cluster, prepared, profile === "cluster")
      writeText(kubeconfig, kubeconfigOf(server), true)
      const skipped = prepared.notSimulated.filter((note) => note.startsWith("skipped"))
      for (const note of [...notes, ...prepared.notes, ...skipped]) say(`Note: ${note}`)
      say(`Serving a simulated ${whatIsServed(profile, input.topology)} at ${server.url}\n\n` +
        `  export KUBECONFIG=${resolve(kubeconfig).replace(/[^\w./-]/g, "\\$&")}\n\n` +
        "Ctrl-C ends the session and prints the verdict.\n")
    }
  })
  console.log(json ? JSON.stringify(session) : summaryOf(session))
  return exitCodes[session.verdict]
}
