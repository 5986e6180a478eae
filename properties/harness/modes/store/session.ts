/** One run: a store on a new directory, its clients, and the faults of its process. */
import { randomBytes } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import { isOn } from "#model/kinds/releases.ts"
import { checkHistory } from "#properties/kubernetes/etcd/store.ts"
import type { Entry, KeyRange } from "#properties/kubernetes/etcd/store/history.ts"
import { writeDurable } from "#properties/kubernetes/etcd/store/writes.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { endOf } from "#harness/external/real-etcd/client.ts"
import { Client, type Streaming } from "#harness/modes/store/client.ts"
import { silence_s } from "#harness/modes/store/connection.ts"
import { Journal, RunEnded } from "#harness/modes/store/journal.ts"
import { PatientClient, poll_ms } from "#harness/modes/store/patient-client.ts"
import { type Launch, launchOf, loopback, StoreProcess } from "#harness/modes/store/process.ts"
import { claimKey, type RangeResponse, revisionIn } from "#harness/modes/store/wire.ts"
import { programNetwork } from "#harness/external/private-network.ts"

/** Every cluster has this key. */
const clusterKey = "/registry/namespaces/kube-system"
const ownPrefix = "/registry/plimsoll-"
/** All keys outside that prefix. The last range is for a store that lists only prefixes. */
const otherRanges = [
  { key: "\x01", rangeEnd: ownPrefix },
  { key: endOf(ownPrefix), rangeEnd: "\u{10ffff}" },
  { key: "/", rangeEnd: endOf("/") }
]

/** The clients write `claimKey`. kine writes its health key itself, and stores `claimKey` under a longer name. */
const isForeign = (key: string): boolean =>
  !key.startsWith(ownPrefix) && !key.startsWith(claimKey) && key !== "/registry/health"

/** Source: k8s.io/apiserver pkg/storage/feature/feature_support_checker.go, v0.36.3. */
export const promisesProgress = (version: string): boolean => {
  const [major = 0, minor = 0, patch = 0] = /^v?(\d+)\.(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? []
  if (major !== 3) return major > 3
  return minor > 5 || (minor === 5 && patch >= 13) || (minor === 4 && patch >= 31)
}

export class Session {
  readonly journal: Journal = new Journal()
  readonly process: StoreProcess
  /** The version of etcd that the store reports, or "" without one. Undefined until the store has answered. */
  version: string | undefined
  readonly streaming: Streaming
  /** A database behind the store may keep the keys of earlier runs. */
  readonly #prefix = `${ownPrefix}${randomBytes(4).toString("hex")}/`
  readonly #launch: Launch
  readonly #wait_s: number
  readonly #clients: Array<Client> = []
  #patient: PatientClient | undefined

  constructor(launch: Launch, wait_s: number, release?: string) {
    this.streaming = { state: isOn("EtcdRangeStream", release) ? "untried" : "off" }
    this.#launch = launch
    this.#wait_s = wait_s
    this.process = new StoreProcess(launch, (how) => {
      this.journal.add({ type: "process", change: "exited", how })
      this.journal.end(this.version === undefined ? `the store exited ${how} before it answered a request` : undefined)
    })
    this.journal.ended.addEventListener("abort", () => this.#disconnect())
  }

  get patient(): PatientClient {
    return (this.#patient ??= new PatientClient(this.connect(), this.journal, this.#wait_s))
  }

  get hasProgress(): boolean {
    return promisesProgress(this.version ?? "")
  }

  key(name: string): string {
    return this.#prefix + name
  }

  /** The keys of a namespace, such as "web/". By default it is all keys of the run. */
  range(namespace = ""): KeyRange {
    return { key: this.key(namespace), end: endOf(this.key(namespace)) }
  }

  connect(): Client {
    this.journal.ended.throwIfAborted()
    const client = new Client(this.#launch, this.journal, this.streaming)
    this.#clients.push(client)
    return client
  }

  /** Throws BadInput. */
  async start(): Promise<void> {
    await this.process.start()
    this.journal.add({ type: "process", change: "started" })
    const response = await this.#firstResponse()
    if (this.version === undefined) await this.#refuseForeignData(response)
    if (!Number.isSafeInteger(revisionIn(response))) {
      throw new BadInput({ message: "the store's revisions exceed 2^53, and Plimsoll cannot compare such numbers" })
    }
    const status = await this.patient.client.connection.call<{ version: string }>("status", {})
    this.version = status.response?.version ?? ""
  }

  async kill(): Promise<void> {
    await this.process.kill()
    this.#disconnect()
    this.journal.add({ type: "process", change: "killed" })
  }

  /** Ends the run if the store has lost data. No write may be under way. */
  async restart(): Promise<void> {
    await this.start()
    await this.patient.read(this.range())
    if (checkHistory(this.journal.entries, [writeDurable])[0]!.violations.length > 0) this.journal.end()
  }

  async whilePaused(work: () => Promise<unknown>): Promise<void> {
    this.process.setPaused(true)
    this.journal.add({ type: "process", change: "paused" })
    await work()
    this.process.setPaused(false)
    this.journal.add({ type: "process", change: "resumed" })
  }

  async #firstResponse(): Promise<RangeResponse> {
    const { client } = this.patient
    for (let waited_ms = 0; ; waited_ms += poll_ms) {
      await sleep(poll_ms)
      client.reconnect()
      const { error, response } = await client.connection.call<RangeResponse>("range", { key: clusterKey, limit: 1 })
      if (response !== undefined) return response
      if (waited_ms < silence_s * 1_000) continue
      const cause = error ?? `it must serve gRPC without TLS on ${loopback}:{port}`
      this.journal.end(`the store served no read within ${silence_s} s of its start: ${cause}`)
    }
  }

  /** The clients compact the whole history, also that of keys which they did not write. */
  async #refuseForeignData(first: RangeResponse): Promise<void> {
    const { connection } = this.patient.client
    const found = [...first.kvs]
    for (const range of otherRanges) {
      const { response } = await connection.call<RangeResponse>("range", { ...range, limit: 10 })
      found.push(...(response?.kvs ?? []))
    }
    const key = found.map((one) => one.key).find(isForeign)
    if (key === undefined) return
    const what = key === clusterKey ? "a cluster's data" : "data that Plimsoll did not write"
    throw new BadInput({ message: `the store has ${what} (${key}); give it a disposable database` })
  }

  #disconnect(): void {
    for (const { connection } of this.#clients) connection.close()
  }
}

export type Script = (session: Session) => Promise<void>

export interface Played {
  readonly entries: ReadonlyArray<Entry>
  /** False if the run ended before its script did. */
  readonly isComplete: boolean
  readonly undecided: string | undefined
  /** Undefined if the store never answered. */
  readonly version: string | undefined
  readonly streaming: Streaming["state"]
  readonly log: ReadonlyArray<string>
  readonly lastLines: ReadonlyArray<string>
}

export interface PlayOptions {
  readonly command: ReadonlyArray<string>
  readonly waitSeconds: number
  readonly hostNetwork: boolean
  /** The release of kube-apiserver whose requests the clients send. */
  readonly kubernetes?: string | undefined
}

/** Throws BadInput. */
export const play = (
  script: Script,
  { command, hostNetwork, kubernetes, waitSeconds }: PlayOptions,
  stop?: AbortSignal
): Promise<Played> =>
  withTemporaryDirectory("store", async (directory) => {
    const launch = await launchOf(command, directory(), await programNetwork({ hostNetwork }))
    const session = new Session(launch, waitSeconds, kubernetes)
    const { journal, process } = session
    const interrupt = (): void => journal.end("the check was interrupted")
    stop?.addEventListener("abort", interrupt)
    let isComplete = false
    try {
      await session.start()
      await script(session)
      await session.patient.read(session.range())
      isComplete = true
    } catch (error) {
      if (!(error instanceof RunEnded)) throw error
    } finally {
      stop?.removeEventListener("abort", interrupt)
      journal.end()
      await process.kill()
    }
    const { entries, undecided } = journal
    return {
      entries,
      isComplete,
      undecided,
      version: session.version,
      streaming: session.streaming.state,
      log: process.log,
      lastLines: process.excerpt.lines
    }
  })
