/** One generated run in real time, in which a command takes the place of a component. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { listen } from "#impl/http/server.ts"
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { noWatch } from "#properties/harness/check/external-process.ts"
import type { ComponentRun } from "#properties/harness/generators/component-runs.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Broken, Options } from "#properties/harness/run.ts"
import { ComponentProcess } from "#properties/harness/serve/component-process.ts"
import { kubeconfigOf } from "#properties/harness/serve/kubeconfig.ts"
import { type Finished, LiveCluster, startingNow } from "#properties/harness/serve/live-cluster.ts"
import { SessionFiles } from "#properties/harness/serve/session-files.ts"
import { sessionInput } from "#properties/harness/serve/session-input.ts"
import { withoutComponent } from "#properties/harness/serve/without.ts"
import { concernsControl } from "#properties/history/control-plane.ts"

const poll_ms = 50
const firstRequest_max_ms = 60_000 // ASSUMED

export interface ComponentOptions {
  readonly component: Replaceable
  readonly command: ReadonlyArray<string>
  readonly checks: Options
  readonly out: string
  /** The name of the trace, without its extension. */
  readonly name: string
  readonly signal: AbortSignal
  readonly onViolation: (broken: Broken) => void
}

export interface Played extends Finished {
  /** The caller writes the trace's header. */
  readonly files: SessionFiles
  readonly requests: number
  readonly processFaults: number
}

const inputOf = ({ input }: ComponentRun, component: Replaceable, rootCertificate: string): RunInput => {
  const { topology } = sessionInput(input.seed, { topology: { ...input.topology, rootCertificate } })
  return startingNow(withoutComponent({ ...input, topology }, component))
}

const canCostLease = ({ event }: Line): boolean => event.type === "fault.injected" ? concernsControl(event.fault)
  : event.type === "operator.interrupted" && event.cause !== noWatch

/** Throws BadInput if the command does not reach the cluster. It has ended when this returns or throws. */
export const playComponentRun = async (run: ComponentRun, options: ComponentOptions): Promise<Played> => {
  const { checks, command, component, name, onViolation, out, signal } = options
  const server = await listen(0)
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-component-"))
  let files: SessionFiles | undefined, cluster: LiveCluster | undefined, child: ComponentProcess | undefined
  let failure: unknown, mayExit = false
  try {
    const [input, kubeconfig] = [inputOf(run, component, server.certificate), join(directory, "kubeconfig")]
    writeFileSync(kubeconfig, kubeconfigOf(server), { mode: 0o600 })
    files = new SessionFiles(out, name, input)
    cluster = new LiveCluster({ input, checks, files, onViolation, onFailure: (error) => failure ??= error,
      onEvent: (line) => mayExit ||= canCostLease(line) })
    server.serve(cluster)
    child = new ComponentProcess(cluster, { command, kubeconfig, faults: run.processFaults, mayExit: () => mayExit })
    for (const began_ms = performance.now(); !signal.aborted; await setTimeout(poll_ms)) {
      if (failure !== undefined) throw failure
      if (cluster.requests === 0 && (cluster.isOver || performance.now() - began_ms > firstRequest_max_ms)) {
        throw child.failure(`sent no request in ${Math.round((performance.now() - began_ms) / 1_000)} s`)
      }
      if (cluster.isOver) break
      await child.poll()
    }
    return { ...await cluster.finish(), files, requests: cluster.requests, processFaults: child.injected }
  } catch (error) {
    files?.discard()
    throw error
  } finally {
    cluster?.close()
    await child?.kill()
    server.close()
    rmSync(directory, { recursive: true, force: true })
  }
}
