/** A small store with etcd's API, for tests: `node small-store.ts PORT DIRECTORY [BUG...]`. */
import { appendFileSync } from "node:fs"
import { createServer, type ServerHttp2Stream } from "node:http2"
import { join } from "node:path"
import { methodOf } from "#harness/external/real-etcd/api.ts"
import { contains, Data, type KeyRange, type Version } from "#properties/testing/small-store/data.ts"
import { formOf } from "#properties/testing/small-store/request-forms.ts"

const [port, directory, ...bugs] = process.argv.slice(2)
const has = (bug: string): boolean => bugs.includes(bug)
const optionOf = (name: string): string | undefined => bugs.find((bug) => bug.startsWith(`${name}=`))?.split("=")[1]

const claimKey = "compact_rev_key"
const data = new Data(join(directory!, "versions"))
const watchers = new Map<number, (ofRevision: ReadonlyArray<Version>) => void>()
/** By the id of a lease: the versions that were written with it. */
const leases: Array<Array<Version>> = [[]]
let watches = 0
let compacted = 0

if (has("cannot-recover") && data.versions.length > 0) throw new Error("the data is damaged")
if (has("cluster-data")) data.add("/registry/namespaces/kube-system", "", 2)
if (optionOf("key") !== undefined) data.add(optionOf("key")!, "", 2)

type Send = (response: object) => void

interface Txn {
  readonly compare: readonly [{ key: string; modIs?: number; versionIs?: number }]
  readonly success: readonly [{ put?: { value: string; lease: number } }]
  readonly failure: ReadonlyArray<object>
}

const commit = (key: string, value?: string, sharesRevision = false): Version => {
  const keepsRevision = sharesRevision || (has("reuses-revision") && data.versions.length === 3)
  const step = has("skips-revisions") ? 2 : 1
  const version = data.add(key, value, keepsRevision ? data.revision : data.revision + step)
  if (!has("forgets-deletions") || value !== undefined) data.save(version)
  return version
}

const announce = (ofRevision: ReadonlyArray<Version>): void => {
  const parts = has("divides-revision") ? ofRevision.map((version) => [version]) : [ofRevision]
  for (const notify of watchers.values()) parts.forEach(notify)
}

const range = (request: KeyRange & { limit: number; revision: number }, send: Send): void => {
  const { limit, rangeEnd } = request
  const isCompacted = request.revision > 0 && request.revision < compacted
  if (isCompacted && !has("hides-compaction")) throw new Error("etcdserver: mvcc: required revision has been compacted")
  if (request.revision > data.revision && !has("reads-future")) {
    throw new Error("etcdserver: mvcc: required revision is a future revision")
  }
  const current = has("stale-lists") && rangeEnd ? data.revision - 1 : data.revision
  const all = isCompacted ? [] : data.list(request, has("ignores-revision") ? current : request.revision || current)
  if (!has("unsorted")) all.sort((a, b) => (a.key < b.key ? -1 : 1))
  const kvs = has("hides-claim") && request.key === claimKey ? [] : all.slice(0, limit || undefined)
  const more = limit > 0 && all.length > limit
  send({ header: { revision: current }, kvs, more, count: has("counts-page") ? kvs.length : all.length })
}

const chunk_keys = 10

/** As in etcd, only the last chunk has the header, the count and `more`. */
const rangeStream = (request: Parameters<typeof range>[0], send: Send): void => {
  if (has("no-stream")) throw Object.assign(new Error("unknown method RangeStream"), { status: "12" })
  if (has("refuses-stream")) throw new Error("streams are not supported")
  range(has("stream-ignores-revision") ? { ...request, revision: 0 } : request, (response) => {
    const { kvs, ...summary } = response as { kvs: ReadonlyArray<Version> }
    let rest = kvs
    if (has("empty-first-chunk")) send({ range: {} })
    while (rest.length > (has("summary-in-own-chunk") ? 0 : chunk_keys)) {
      send({ range: { kvs: rest.slice(0, chunk_keys) } })
      rest = rest.slice(has("repeats-key-of-chunk") ? chunk_keys - 1 : chunk_keys)
    }
    send({ range: { ...summary, kvs: rest, ...(has("stream-always-more") && { more: rest.length > 0 }) } })
  })
}

const txn = ({ compare: [{ key, modIs, versionIs }], success: [{ put }], failure }: Txn, send: Send): void => {
  if (has("no-create-on-update") && modIs === 0 && failure.length > 0) throw new Error("unsupported transaction")
  if (has("small-values") && (put?.value.length ?? 0) > 65_535) throw new Error("the value is too long")
  const [found] = data.list({ key })
  if (has("deletes-twice") && !put && !found) return send({ succeeded: true })
  const version = has("no-versions") ? 0 : (found?.version ?? 0)
  if (versionIs === undefined ? modIs !== (found?.modRevision ?? 0) : versionIs !== version) {
    const results = [{ range: { kvs: has("empty-conflict") ? [] : data.list({ key }) } }]
    return send(has("conflict-without-header") ? { results, header: null } : { results })
  }
  const written = commit(key, put?.value)
  announce([written])
  if (put?.lease) leases[put.lease]!.push(written)
  send({ succeeded: true })
}

/** As in etcd, the keys of a lease are deleted at one revision. */
const grant = ({ ttl }: { ttl: number }, send: Send): void => {
  const versions: Array<Version> = []
  const expire = (): void => {
    const current = versions.filter((version) => data.list(version)[0] === version)
    const expiring = has("one-key-per-lease") ? current.slice(-1) : current
    announce(expiring.map(({ key }, index) => commit(key, undefined, index > 0)))
  }
  if (!has("ignores-leases")) setTimeout(expire, ttl * 1_000)
  send({ id: leases.push(versions) - 1 })
}

interface WatchRequest {
  readonly create?: KeyRange & { startRevision: number }
  readonly cancel?: { id: number }
}

const watch = ({ cancel, create }: WatchRequest, sendToStream: Send): void => {
  if (cancel !== undefined) {
    if (has("cancels-all")) watchers.clear()
    watchers.delete(cancel.id)
    return sendToStream({ id: cancel.id, canceled: true })
  }
  if (create === undefined) {
    if (has("old-progress")) sendToStream({ id: -1, header: { revision: 1 } })
    if (!has("no-progress")) sendToStream({ id: -1 })
    return
  }
  const id = ++watches
  const send: Send = (response) => sendToStream({ id, ...response })
  send({ created: true })
  if (create.startRevision < compacted) return send({ canceled: true, compactRevision: compacted })
  const lastOld = data.versions.at(-1)?.modRevision ?? 0
  const eventsOf = (kv: Version): ReadonlyArray<object> => {
    const isDeletion = kv.value === undefined
    if (kv.modRevision < create.startRevision || !contains(create, kv)) return []
    if (has("silent-watch") || (has("drops-deletions") && isDeletion)) return []
    const lacksPrevious = has("no-previous") || (has("no-old-previous") && kv.modRevision <= lastOld)
    const event = { isDeletion, kv, previous: lacksPrevious ? null : data.list(kv, kv.modRevision - 1)[0] }
    return has("repeats-events") ? [event, event] : [event]
  }
  const notify = (ofRevision: ReadonlyArray<Version>): void => {
    const events = ofRevision.flatMap(eventsOf)
    if (events.length === 0) return
    if (has("early-progress")) send({ id: -1 })
    send({ events })
  }
  Map.groupBy(data.versions, ({ modRevision }) => modRevision).forEach(notify)
  watchers.set(id, notify)
}

const handlers = {
  range,
  rangeStream,
  txn,
  watch,
  compact: ({ revision }: { revision: number }, send: Send): void => {
    compacted = Math.max(compacted, revision)
    send({})
  },
  grant,
  status: (_: object, send: Send): void => send({ version: has("old-version") ? "3.5.12" : "3.6.0" })
}

/** A copy without the field at this path. */
const without = (value: unknown, [name, ...rest]: ReadonlyArray<string>): unknown => {
  if (Array.isArray(value)) return value.map((item) => without(item, [name!, ...rest]))
  if (typeof value !== "object" || value === null) return value
  const { [name!]: inner, ...others } = value as Record<string, unknown>
  return rest.length === 0 ? others : { ...others, [name!]: without(inner, rest) }
}

/** The bug "omits=range.kvs.key" leaves that field out of every response. */
const [omittingMethod, ...omittedPath] = optionOf("omits")?.split(".") ?? []
/** "forms=FILE" is no bug: the store appends the form of each request to that file. */
const formsFile = optionOf("forms")

const serve = (stream: ServerHttp2Stream, name: keyof typeof handlers): void => {
  const { path, request, response } = methodOf(name, "bytes")
  let trailers = { "grpc-status": "0", "grpc-message": "" }
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true })
  stream.on("wantTrailers", () => stream.sendTrailers(trailers))
  const send: Send = (message) => {
    const whole = { header: { revision: data.revision }, ...message }
    const sent = name === omittingMethod ? (without(whole, omittedPath) as object) : whole
    const encoded = response.encode(response.fromObject(sent)).finish()
    const bytes = has("garbage") && name === "txn" ? Buffer.from([0xff]) : encoded
    const prefix = Buffer.alloc(5)
    prefix.writeUInt32BE(bytes.length, 1)
    if (stream.writable) stream.write(Buffer.concat([prefix, bytes]))
  }
  let unread: Buffer = Buffer.alloc(0)
  stream.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk])
    while (unread.length >= 5 && unread.length >= 5 + unread.readUInt32BE(1)) {
      const end = 5 + unread.readUInt32BE(1)
      const message = request.decode(unread.subarray(5, end))
      if (formsFile !== undefined) appendFileSync(formsFile, `${formOf(path, unread.subarray(5, end))}\n`)
      unread = unread.subarray(end)
      try {
        handlers[name](request.toObject(message, { longs: Number, bytes: String, defaults: true }) as never, send)
      } catch (error) {
        const { message: text, status = "11" } = error as Error & { status?: string }
        trailers = { "grpc-status": status, "grpc-message": text }
      }
      if (name !== "watch") stream.end()
    }
  })
}

const names = Object.keys(handlers) as ReadonlyArray<keyof typeof handlers>

createServer()
  .on("stream", (stream: ServerHttp2Stream, headers) => {
    stream.on("error", () => {})
    const name = names.find((one) => methodOf(one, "bytes").path === headers[":path"])!
    if (!stream.destroyed && !stream.closed) serve(stream, name)
  })
  .listen(Number(port), "127.0.0.1")
