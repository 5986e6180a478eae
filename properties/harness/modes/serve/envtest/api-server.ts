/** The process that envtest starts as kube-apiserver. envtest hides its output, so it writes its verdict to a file. */
import { existsSync, renameSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import type { EnvtestFlags } from "#harness/modes/serve/envtest/flags.ts"
import { stopSignal } from "#harness/processes/signals.ts"
import { BadInput, readText, writeShown } from "#harness/report/outcome.ts"
import { runSession } from "#harness/modes/serve/session.ts"
import { serveReport, type Session, sessionVerdict } from "#harness/modes/serve/report.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { parseServedFaults } from "#harness/modes/serve/fault-flags.ts"
import { sessionInput } from "#harness/modes/serve/session-input.ts"
import { parseRange } from "#model/objects/ip.ts"
import { judging } from "#harness/options/checks.ts"
import type { ServerResult } from "#harness/modes/serve/envtest/report.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { conclude } from "#harness/report/conclude.ts"
import { textOf } from "#harness/report/text.ts"
import type { Options } from "#harness/run.ts"
import { keepContentsInPages } from "#harness/report/page-contents.ts"

const honoured = ["authorization-mode", "bind-address", "cert-dir", "client-ca-file", "disable-admission-plugins",
  "secure-port", "service-cluster-ip-range"]
/** envtest always passes these, and the simulator has no use for them. */
const usual = /^(allow-privileged|etcd-servers|service-account-(issuer|key-file|signing-key-file))$/

/** A repeated flag is a list with commas. */
const flagsIn = (words: ReadonlyArray<string>): ReadonlyMap<string, string> => {
  const flags = new Map<string, string>()
  for (const [i, word] of words.entries()) {
    const [, name, value = words[i + 1]?.startsWith("-") === false ? words[i + 1]! : ""] =
      /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    if (name !== undefined) flags.set(name, flags.has(name) ? `${flags.get(name)},${value}` : value)
  }
  return flags
}

const topologyFrom = (flags: ReadonlyMap<string, string>): Partial<Topology> => {
  const serviceRange = flags.get("service-cluster-ip-range")?.split(",")[0]
  if (serviceRange !== undefined && parseRange(serviceRange) === undefined) {
    throw new BadInput({ message: `--service-cluster-ip-range ${serviceRange} is not a CIDR` })
  }
  return {
    rbac: flags.get("authorization-mode")?.split(",").includes("RBAC") === true,
    disabledAdmissionPlugins: flags.get("disable-admission-plugins")?.split(",") ?? [],
    ...serviceRange === undefined ? {} : { serviceRange }
  }
}

const serve = (
  given: EnvtestFlags, flags: ReadonlyMap<string, string>, checks: Options, out: string
): Promise<Session> => {
  const [directory, authority] = [flags.get("cert-dir"), flags.get("client-ca-file")]
  const port = Number(flags.get("secure-port"))
  if (directory === undefined || !Number.isInteger(port)) {
    throw new BadInput({ message: "kube-apiserver needs --cert-dir and --secure-port, which envtest passes" })
  }
  const input = sessionInput(given.seed, { profile: given.profile })
  const session = (signal: AbortSignal): Promise<Session> => runSession({
    input: { ...input, topology: { ...input.topology, ...topologyFrom(flags) } }, port,
    listening: { host: flags.get("bind-address") ?? "127.0.0.1", key: readText(join(directory, "apiserver.key")),
      certificate: readText(join(directory, "apiserver.crt")),
      ...authority === undefined ? {} : { clientAuthority: readText(authority) } },
    faults: parseServedFaults(given.faults, { hasCommand: false, hasNodes: given.profile === "cluster" }),
    secretValues: given.secretValues,
    properties: given.properties, checks, out, signal, endsWithParent: true, say: console.log, onReady: () => {}
  })
  return Effect.runPromise(Effect.scoped(Effect.flatMap(stopSignal, (signal) => Effect.promise(() => session(signal)))))
}

/** Resolves to 0 whatever the verdict, as kube-apiserver exits after SIGTERM. */
export const actAsApiServer = async (given: EnvtestFlags, out: string): Promise<number> => {
  keepContentsInPages(given.keepContents)
  const reports = given.asApiServer!
  const flags = flagsIn(given.command)
  const ignoredFlags = [...flags.keys()].filter((name) => !honoured.includes(name) && !usual.test(name))
  const file = join(reports, `${process.pid}.json`)
  const report = (end: Omit<ServerResult, "ignoredFlags">): void => {
    writeShown(`${file}.part`, JSON.stringify({ ignoredFlags, ...end }))
    renameSync(`${file}.part`, file)
  }
  report({})
  if (ignoredFlags.length > 0) console.log(`Plimsoll ignores these flags: --${ignoredFlags.join(", --")}`)
  try {
    const { options, selection } = judging(undefined, await loadChoice({ properties: given.properties }))
    const session = await serve(given, flags, options, out)
    // The directory is gone if plimsoll envtest has ended, and a report would create it again.
    if (existsSync(reports)) report({ session: sessionVerdict(session, selection), evidence: session })
    const summary = serveReport(session, selection, given.properties)
    console.log(textOf({ report: summary, conclusion: conclude(summary) }, false))
    return 0
  } catch (error) {
    report({ error: (error as Error).message })
    throw error
  }
}
