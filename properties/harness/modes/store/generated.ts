/** A generated run: several API servers work on a few keys, in rounds that each have at most one fault. */
import { setTimeout as sleep } from "node:timers/promises"
import type { KeyRange } from "#properties/kubernetes/etcd/store/history.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { StoreCase } from "#harness/modes/store/cases.ts"
import { type Client, nextPage } from "#harness/modes/store/client.ts"
import type { Script, Session } from "#harness/modes/store/session.ts"
import type { Watch } from "#harness/modes/store/watch.ts"

const rounds = 6
const stepsPerRound = 50
const names = ["web/a", "web/a-1", "db/a", "web/b", "web/c", "db/b"]

export type Uses = (group: StoreCase["group"]) => boolean

/** A client with a watch cache. It writes with the revisions that it saw last, which may be outdated. */
class ApiServer {
  readonly client: Client
  watch: Watch | undefined
  readonly #session: Session
  readonly #random: Random
  readonly #keys: ReadonlyArray<string>
  readonly #range: KeyRange
  readonly #revisions = new Map<string, number>()
  /** The revisions of its lists. */
  readonly #listed: Array<number> = []
  #claimVersion = 0

  constructor(session: Session, random: Random, keys: ReadonlyArray<string>) {
    this.client = session.connect()
    this.#session = session
    this.#random = random
    this.#keys = keys
    this.#range = session.range(random.pick(["", "web/"]))
  }

  /** Stops early if its connection breaks. */
  async work(uses: Uses, onStep: (step: number) => void): Promise<void> {
    const random = this.#random
    this.client.reconnect()
    for (let step = 0; step < stepsPerRound && this.client.connection.isOpen; step++) {
      onStep(step)
      if (uses("watches")) await this.#keepWatching()
      if (random.chance(0.3) && uses("progress") && this.#session.hasProgress) this.watch?.requestProgress()
      if (random.chance(0.04) && uses("compactions")) await this.#compact()
      const key = random.pick(this.#keys)
      const action = random.pick(["put", "put", "put", "delete", "get", "list"])
      if (action === "list" && uses("lists")) await this.#list(random.pick([0, 0, 1, 2]))
      else if (action === "put" || action === "delete") await this.#write(key, action)
      else this.#revisions.set(key, (await this.client.read({ key })).items[0]?.revision ?? 0)
    }
  }

  async #write(key: string, action: "put" | "delete"): Promise<void> {
    const expected = this.#revisions.get(key) ?? 0
    const isDeletion = action === "delete" && expected > 0
    const isUpdate = this.#random.chance(0.3)
    const write = await (isDeletion ? this.client.delete(key, expected) : this.client.put(key, expected, { isUpdate }))
    this.#revisions.set(key, write.outcome === "ok" && !isDeletion ? write.revision : (write.current?.revision ?? 0))
  }

  /** Returns the revision of the list, or 0 if it failed. */
  async #list(limit: number): Promise<number> {
    // An API server that streams still reads the pages of a list with a selector by Range.
    const isFiltered = limit > 0 && this.#session.streaming.state !== "off" && this.#random.chance(0.5)
    const first = await this.client.read(this.#range, { limit, isFiltered })
    if (first.outcome === "ok") this.#listed.push(first.revision)
    for (const { key, revision } of first.items) this.#revisions.set(key, revision)
    let range = nextPage(first)
    const options = { limit, isFiltered, atRevision: first.revision }
    while (range !== undefined) range = nextPage(await this.client.read(range, options))
    return first.revision
  }

  /** etcd's client resumes a broken watch. After a cancellation, the API server lists again. */
  async #keepWatching(): Promise<void> {
    const startsOver = this.#random.chance(0.01)
    if (!startsOver && this.watch?.hasEnded === false) return
    const resumed = this.watch?.state === "closed" ? this.watch.reached : undefined
    this.watch?.close()
    const revision = resumed ?? (await this.#list(0))
    if (revision > 0) this.watch = this.client.watch(this.#range, revision + 1)
  }

  async #compact(): Promise<void> {
    const revision = this.#listed.at(-3)
    if (revision === undefined) return
    const { outcome, version = this.#claimVersion } = await this.client.claim(this.#claimVersion, revision)
    this.#claimVersion = outcome === "ok" ? version + 1 : version
    if (outcome !== "ok") return
    await this.client.compact(revision)
    // A client continues an old list, or watches from an old resourceVersion.
    const old = this.#random.pick(this.#listed.slice(-6))
    await this.client.read(this.#range, { limit: 2, atRevision: old })
    if (this.watch === undefined || this.#random.chance(0.5)) return
    this.watch.close()
    this.watch = this.client.watch(this.#range, old + 1)
  }
}

type Fault = "none" | "kill" | "pause" | "cut" | "pause and cut"

const inject = async (fault: Fault, session: Session, victim: Client, pause_ms: number): Promise<void> => {
  if (fault === "none") return
  if (fault === "kill") return session.kill()
  if (fault === "cut") return victim.cut()
  await session.whilePaused(async () => {
    await sleep(pause_ms)
    if (fault === "pause and cut") victim.cut()
  })
}

/** The fault follows a step of the first server, so it meets requests at any speed. Only that server compacts. */
const playRound = async (
  session: Session,
  servers: ReadonlyArray<ApiServer>,
  random: Random,
  uses: Uses
): Promise<void> => {
  const faults: Array<Fault> = ["none", "pause"]
  if (uses("restarts")) faults.push("kill")
  if (uses("connections")) faults.push("cut", "pause and cut")
  const fault = random.pick(faults)
  const faultStep = random.below(stepsPerRound)
  const victim = random.pick(servers).client
  const pause_ms = random.logUniform(10, 1_500)
  let injected: Promise<void> | undefined
  const onStep = (step: number): void => {
    if (step === faultStep) injected = sleep(1).then(() => inject(fault, session, victim, pause_ms))
  }
  const usedByOthers: Uses = (group) => group !== "compactions" && uses(group)
  const [first, ...others] = servers
  await Promise.all([first!.work(uses, onStep), ...others.map((server) => server.work(usedByOthers, () => {}))])
  await injected
  if (injected !== undefined && fault === "kill") await session.restart()
}

/** `uses` is false for a group whose requests or faults the run must leave out. */
export const generatedRun =
  (seed: number, index: number, uses: Uses): Script =>
  async (session) => {
    const random = new Random(seed, `store ${index}`)
    const keys = names.slice(0, random.pick([2, 4, 6])).map((name) => session.key(name))
    const servers = Array.from(
      { length: random.pick([2, 4, 6]) },
      (_, server) => new ApiServer(session, new Random(seed, `store ${index} ${server}`), keys)
    )
    for (let round = 0; round < rounds; round++) await playRound(session, servers, random, uses)
    const last = await session.patient.put(keys[0]!)
    for (const { watch } of servers) {
      if (watch?.hasEnded === false) await session.patient.awaitEvent(watch, last, { mayEnd: true })
    }
  }
