/** A small store with etcd's API, for tests: `node small-store.ts PORT DIRECTORY [BUG...]`. */
import { createServer, type ServerHttp2Stream } from "node:http2"
import { join } from "node:path"
import { methodOf } from "#properties/harness/external/real-etcd/api.ts"
import { contains, Data, type KeyRange, type Version } from "#properties/testing/small-store/data.ts"

const [port, directory, ...bugs] = process.argv.slice(2)
const has = (bug: string): boolean => bugs.includes(bug)

const data = new Data(join(directory!, "versions"))
const watchers = new Set<(version: Version) => void>()
let compacted = 0

if (has("cannot-recover") && data.versions.length > 0) throw new Error("the data is damaged")
if (has("cluster-data")) data.add("/registry/namespaces/kube-system", "", 2)

type Send = (response: object) => void

interface Txn {
  readonly compare: readonly [{ key: string; modIs?: number; versionIs?: number }]
  readonly success: readonly [{ put?: { value: string; lease: number } }]
}

const commit = (key: string, value?: string): Version => {
  const keepsRevision = has("reuses-revision") && data.versions.length === 3
  const step = has("skips-revisions") ? 2 : 1
  const version = data.add(key, value, keepsRevision ? data.revision : data.revision + step)
  if (!has("forgets-deletions") || value !== undefined) data.save(version)
  for (const notify of watchers) notify(version)
  return version
}

const range = (request: KeyRange & { limit: number; revision: number }, send: Send): void => {
  const { limit, rangeEnd } = request
  const isCompacted = request.revision > 0 && request.revision < compacted
  if (isCompacted && !has("hides-compaction")) throw new Error("etcdserver: mvcc: required revision has been compacted")
  const current = has("stale-lists") && rangeEnd ? data.revision - 1 : data.revision
  const all = isCompacted ? [] : data.list(request, has("ignores-revision") ? current : request.revision || current)
  if (!has("unsorted")) all.sort((a, b) => (a.key < b.key ? -1 : 1))
  const kvs = all.slice(0, limit || undefined)
  send({ header: { revision: current }, kvs, count: has("counts-page") ? kvs.length : all.length })
}

const txn = ({ compare: [{ key, modIs, versionIs }], success: [{ put }] }: Txn, send: Send): void => {
  if (has("small-values") && (put?.value.length ?? 0) > 65_535) throw new Error("the value is too long")
  const [found] = data.list({ key })
  if (has("deletes-twice") && !put && !found) return send({ succeeded: true })
  const version = has("no-versions") ? 0 : (found?.version ?? 0)
  if (versionIs === undefined ? modIs !== (found?.modRevision ?? 0) : versionIs !== version) {
    const results = [{ range: { kvs: has("empty-conflict") ? [] : data.list({ key }) } }]
    return send(has("conflict-without-header") ? { results, header: null } : { results })
  }
  const written = commit(key, put?.value)
  const expire = (): unknown => data.list({ key })[0] === written && commit(key)
  if (put?.lease && !has("ignores-leases")) setTimeout(expire, put.lease * 1_000)
  send({ succeeded: true })
}

const watch = ({ create }: { create?: KeyRange & { startRevision: number } }, send: Send): void => {
  if (create === undefined) {
    if (has("old-progress")) send({ id: -1, header: { revision: 1 } })
    if (!has("no-progress")) send({ id: -1 })
    return
  }
  send({ created: true })
  if (create.startRevision < compacted) return send({ canceled: true, compactRevision: compacted })
  const notify = (kv: Version): void => {
    const isDeletion = kv.value === undefined
    if (kv.modRevision < create.startRevision || !contains(create, kv)) return
    if (has("silent-watch") || (has("drops-deletions") && isDeletion)) return
    if (has("early-progress")) send({ id: -1 })
    const event = { isDeletion, kv, previous: has("no-previous") ? null : data.list(kv, kv.modRevision - 1)[0] }
    send({ events: has("repeats-events") ? [event, event] : [event] })
  }
  data.versions.forEach(notify)
  watchers.add(notify)
}

const handlers = {
  range,
  txn,
  watch,
  compact: ({ revision }: { revision: number }, send: Send): void => {
    compacted = Math.max(compacted, revision)
    send({})
  },
  grant: ({ ttl }: { ttl: number }, send: Send): void => send({ id: ttl }),
  status: (_: object, send: Send): void => send({ version: has("old-version") ? "3.5.12" : "3.6.0" })
}

const serve = (stream: ServerHttp2Stream, name: keyof typeof handlers): void => {
  const { request, response } = methodOf(name, "bytes")
  let trailers = { "grpc-status": "0", "grpc-message": "" }
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true })
  stream.on("wantTrailers", () => stream.sendTrailers(trailers))
  const send: Send = (message) => {
    const encoded = response.encode(response.fromObject({ header: { revision: data.revision }, ...message })).finish()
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
      unread = unread.subarray(end)
      try {
        handlers[name](request.toObject(message, { longs: Number, bytes: String, defaults: true }) as never, send)
      } catch (error) {
        trailers = { "grpc-status": "11", "grpc-message": (error as Error).message }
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
