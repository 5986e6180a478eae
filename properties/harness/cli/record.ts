/** plimsoll record: lists and watches a real cluster, and writes a recording that `judge` reads. */
import { statSync, truncateSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { Effect } from "effect"
import { Command, Flag } from "effect/cli"
import { defaulted, handler, json, optional, toggle, type Values } from "#harness/cli/commands/flags.ts"
import { stopSignal, withTimeLimit } from "#harness/processes/signals.ts"
import { BadInput, version } from "#harness/report/outcome.ts"
import { showProgress, summary, whyEmpty, whyNoSnapshot } from "#harness/cli/commands/record-summary.ts"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"
import type { Recorded } from "#harness/modes/judge/record/recorder.ts"

const units_ms: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }
/** Node's timers fire at once beyond 2^31 ms. */
const longest_h = 596

const millis = (flag: string, text: string): number => {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)]
  const ms = parts.reduce((sum, [, number, unit]) => sum + Number(number) * units_ms[unit!]!, 0)
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== text) {
    throw new BadInput({ message: `--${flag} ${text}: expected a duration such as 90s, 10m or 1h30m` })
  }
  if (ms > longest_h * 3_600_000) throw new BadInput({ message: `--${flag} ${text}: the limit is ${longest_h}h` })
  return Math.ceil(ms)
}

const text = (name: string, description: string) => optional(Flag.String(name), description)

const flags = {
  out: Flag.String("out").pipe(Flag.withDescription("File to write; gzipped if its name ends in .gz")),
  for: text("for", "Duration, such as 90s, 10m or 1h30m (default: until Ctrl-C)"),
  snapshot: toggle("snapshot", "Only list the cluster, with all that check -f needs to forecast a node upgrade"),
  kubeconfig: text("kubeconfig",
    "Path of the kubeconfig (default: $KUBECONFIG, ~/.kube/config, or the pod's service account)"),
  context: text("context", "Context of the kubeconfig (default: its current context)"),
  namespace: text("namespace", "Record one namespace, together with cluster-scoped resources and Leases " +
    "(default: all namespaces)").pipe(Flag.withAlias("n")),
  resources: text("resources",
    "Comma-separated resources, such as pods,nodes,leases (default: those of the control plane and workloads)"),
  also: text("also", "Record these resources too, such as ingresses,widgets.example.com, or custom for every " +
    "custom resource (default: none)"),
  flag: Flag.String("flag").pipe(Flag.withDescription("Name a non-default flag that cannot be read from the cluster, " +
    "such as kube-controller-manager.node-monitor-grace-period=12s; may be repeated"), Flag.atLeast(0)),
  keepContents: toggle("keep-contents", "Record ConfigMap data, env values and last-applied annotations as they are " +
    "(default: replace them with keyed hashes)"),
  credentialTimeout: defaulted(Flag.String("credential-timeout"), "2m",
    "Time limit for one run of a credential plugin"),
  scenario: text("scenario", "Name to store in the header (default: the context)"),
  why: text("why", "Description to store in the header"),
  json
}

const namesIn = (list: string): ReadonlyArray<string> =>
  list.split(",").map((name) => name.trim()).filter((name) => name !== "")

const recordWith = async (given: Values<typeof flags>, signal: AbortSignal): Promise<Recorded> => {
  const { context, keepContents, kubeconfig, namespace, out, resources = "", scenario = "", why = "" } = given
  const for_ms = given.for === undefined ? undefined : millis("for", given.for)
  const timeout_ms = millis("credential-timeout", given.credentialTimeout)
  const recorder = await import("#harness/modes/judge/record/recorder.ts")
  const { processHost } = await import("#harness/modes/judge/record/kubeconfig.ts")
  const stop = withTimeLimit(signal, for_ms ?? Infinity)
  let hide = (): void => undefined
  try {
    return await recorder.record({
      kubeconfig, context, namespace, out, scenario, why, keepContents, flags: given.flag, by: `plimsoll ${version}`,
      resources: namesIn(resources), also: namesIn(given.also ?? ""), isSnapshot: given.snapshot
    }, {
      host: processHost(),
      now: Date.now, random: Math.random, stop, timeout_ms,
      wait: (ms, signal) => sleep(ms, undefined, { signal }).catch(() => undefined),
      warn: (message) => console.error(`plimsoll: ${message}`),
      waitsForServer: (server) => console.error(`plimsoll: waiting for ${server} to become ready`),
      started: (progress) => {
        hide = showProgress(progress, given.json)
      }
    })
  } catch (error) {
    throw error instanceof CannotRecord ? new BadInput({ message: error.message }) : error
  } finally {
    hide()
  }
}

export const record = Command.make("record", flags, handler(async (given: Values<typeof flags>) => {
  const recorded = await stopSignal.pipe(
    Effect.flatMap((signal) => Effect.promise(() => recordWith(given, signal))), Effect.scoped, Effect.runPromise)
  const { failed, out } = recorded
  const whyUseless = given.snapshot ? whyNoSnapshot : whyEmpty
  const empty = failed === undefined ? whyUseless(recorded) : undefined
  if (empty !== undefined) {
    // The file is of no use. Once it is empty, the next attempt may use the same --out.
    if (statSync(out, { throwIfNoEntry: false })?.isFile() === true) truncateSync(out)
    throw new BadInput({ message: `nothing was recorded: ${empty}` })
  }
  console.log(given.json ? JSON.stringify(recorded) : summary(recorded))
  if (failed === undefined) return 0
  throw new BadInput({ message: `cannot write ${out} any more: ${failed}; what was recorded until then is kept` })
})).pipe(Command.withDescription("Record a real cluster's watch events in a file that judge can check"))
