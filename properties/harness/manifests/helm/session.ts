/** Runs the user's Helm against a private simulated cluster, and returns what it sent. */
import { text } from "node:stream/consumers"
import { isDeepStrictEqual } from "node:util"
import { Effect, type Scope } from "effect"
import type { HelmCommand, HelmRequest } from "#model/events/helm.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { unfinishedJobs } from "#properties/application/jobs.ts"
import { missingReplicas } from "#properties/application/problems.ts"
import { timeText } from "#harness/run/script/narration.ts"
import type { Adaptations } from "#harness/manifests/helm/adaptations.ts"
import type { DrivenCluster } from "#harness/manifests/helm/driven-cluster.ts"
import { type Recorded, Recorder } from "#harness/manifests/helm/recorder.ts"
import type { StoredRelease } from "#harness/manifests/helm/stored-release.ts"
import { childProcess } from "#harness/processes/child.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { type ChartOptions, defaultRelease, withoutSettings } from "#harness/manifests/render/helm.ts"
import type { RandomValues } from "#harness/manifests/render/random-values.ts"
import { helmVariables } from "#harness/manifests/render/renderer.ts"
import { subjectOfRequest } from "#harness/run/script/helm.ts"
import { KnownSecrets } from "#harness/secrets/known-secrets.ts"
import { privateServer } from "#harness/external/server/private-server.ts"

export interface SessionOptions {
  readonly cluster: DrivenCluster
  readonly chart: ChartOptions
  /** The definitions that only this cluster has. The writes of their kinds are not kept. */
  readonly assumed: ReadonlyArray<ScriptObject>
  readonly random: RandomValues
  /** The simulated time for which Helm waits for a hook. */
  readonly timeout_ms: number
}

export interface Performed {
  readonly command: HelmCommand
  readonly release: StoredRelease | undefined
}

export type RunHelm = (args: ReadonlyArray<string>, adaptations: Adaptations) => Effect.Effect<Performed, BadInput>

/** Simulated time passes while Helm waits, so its own limit is reached only if it waits for something unforeseen. */
const hostTimeout_s = 120
const settle_max_ms = 300_000
/** An autoscaler has acted by then. */
const scaling_ms = 60_000

/** Helm creates the objects of one kind at the same time, so their order is the only one that varies. */
const inFixedOrder = (recorded: ReadonlyArray<Recorded>, isOfHook: (request: Recorded) => boolean): Array<Recorded> => {
  const batches: Array<Array<Recorded>> = []
  for (const request of recorded) {
    const last = batches.at(-1)?.[0]
    const joins = last?.kind === request.kind && last.write.verb === request.write.verb
    if (joins && !isOfHook(last) && !isOfHook(request)) batches.at(-1)!.push(request)
    else batches.push([request])
  }
  return batches.flatMap((batch) => batch.toSorted((a, b) => (subjectOfRequest(a) < subjectOfRequest(b) ? -1 : 1)))
}

const requestsOf = ({ recorded, release }: Recorder, { assumed, random }: SessionOptions): Array<HelmRequest> => {
  const isOfHook = ({ kind, name }: Recorded): boolean =>
    release?.hooks?.some((hook) => hook.kind === kind && hook.name === name) === true
  return inFixedOrder(recorded, isOfHook)
    .flatMap(({ companions, isRefused: _isRefused, ...request }) => [request, ...companions])
    .filter(({ write }) => !assumed.some(({ metadata }) => metadata.name === write.resource))
    .map((request) => random.replaced(request))
}

/** The first object that the message names. It only locates the finding. */
const subjectIn = (message: string, subjects: ReadonlyArray<string>): string | undefined =>
  subjects.find((subject) => {
    const [kind = "", path = ""] = subject.split(" ")
    return (
      message.includes(`"${path.split("/").at(-1)}"`) && new RegExp(`\\b${kind.replace(/\W/g, "")}\\b`).test(message)
    )
  })

const errorText = (stderr: string, { chart, cluster }: SessionOptions): string => {
  const secrets = new KnownSecrets()
  for (const object of cluster.state.all("secrets")) secrets.add({ resource: "secrets", object })
  const error = stderr.slice(Math.max(0, stderr.search(/^Error: /m))).replace(/^Error: /, "")
  // An error may quote the whole patch of a Secret.
  return secrets.mask(
    withoutSettings(error.trim().replace(/"?\{.*"(?:data|stringData)\\?":.*\}"?/s, "(hidden)"), chart)
  )
}

const failureOf = (
  message: string,
  recorder: Recorder,
  subjects: ReadonlyArray<string>,
  options: SessionOptions
): NonNullable<HelmCommand["failure"]> => {
  const { assumed, chart, random, timeout_ms } = options
  if (recorder.timedOut !== undefined) {
    const cause = `Helm gave up on the hook after ${timeText(timeout_ms)}; --helm-timeout gives it longer`
    const request = recorder.recorded.find((candidate) => subjectOfRequest(candidate) === recorder.timedOut)!
    return { subject: subjectOfRequest(random.replaced(request)), message: cause, isFinding: true }
  }
  const refused = recorder.recorded.find(
    ({ isRefused, write }) => isRefused && !assumed.some(({ metadata }) => metadata.name === write.resource)
  )
  const release = `Release ${chart.namespace ?? "default"}/${chart.release ?? defaultRelease}`
  if (refused !== undefined) {
    const cause = "the API server refused Helm's write, so Helm's later requests are unknown"
    return { subject: subjectOfRequest(refused), message: cause, isFinding: false }
  }
  // Helm may also have been killed, or have waited in the host's time for something that only simulated time brings.
  const isFinding = recorder.silence_ms < hostTimeout_s * 900 && message !== ""
  return {
    subject: subjectIn(message, subjects) ?? release,
    message: `Helm failed: ${message || "it was ended"}`,
    isFinding
  }
}

/** Helm's next command depends on the cluster through its Jobs, which end and expire, and its autoscalers. */
const settle = (cluster: DrivenCluster): void => {
  const { state } = cluster
  if (state.all("jobs").length + state.all("horizontalpodautoscalers").length === 0) return
  const now = { state, at_ms: 0, uncheckedServices: [] }
  cluster.until(() => ![...missingReplicas(now), ...unfinishedJobs(now)].some(Boolean), settle_max_ms, 5_000)
  cluster.pass(scaling_ms)
}

/** Helm gets a kubeconfig with only this cluster, and directories of its own. */
export const helmSession = (options: SessionOptions): Effect.Effect<RunHelm, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const { cluster, timeout_ms } = options
    const { kubeconfig, server } = yield* privateServer({ rbac: false })
    const variables = helmVariables(yield* temporaryDirectory("helm"))
    const written = new Map<string, HelmRequest>()
    let recorder: Recorder
    server.serve({
      resources: () => cluster.resources(),
      committed: (resource) => cluster.committed(resource),
      now_ms: () => cluster.now_ms(),
      advance: (by_ms) => cluster.advance(by_ms),
      send: (...request) => recorder.send(...request)
    })
    /** No controller changes a definition, and a large one is costly to apply. */
    const isNews = (request: HelmRequest): boolean => {
      if (request.write.resource !== definitions) return true
      const before = written.get(request.name)
      written.set(request.name, request)
      return !isDeepStrictEqual(before, request)
    }
    return (args: ReadonlyArray<string>, adaptations: Adaptations) =>
      Effect.gen(function* () {
        settle(cluster)
        recorder = new Recorder(cluster, adaptations, timeout_ms)
        const command = [
          "helm",
          `--kubeconfig=${kubeconfig}`,
          args[0]!,
          `--timeout=${hostTimeout_s}s`,
          ...args.slice(1)
        ]
        const helm = yield* childProcess({
          command,
          kubeconfig,
          variables,
          stdio: ["ignore", "ignore", "pipe"],
          isGroup: false
        })
        const stderr = yield* Effect.promise(() => text(helm.process.stderr!))
        const status = yield* helm.closed
        const { subjects } = adaptations
        const sent = { subjects, requests: requestsOf(recorder, options).filter(isNews) }
        if (status.code === 0) return { command: sent, release: recorder.release }
        const message = errorText(stderr.replaceAll(server.url, ""), options)
        return {
          command: { ...sent, failure: failureOf(message, recorder, subjects, options) },
          release: recorder.release
        }
      }).pipe(Effect.scoped)
  })
