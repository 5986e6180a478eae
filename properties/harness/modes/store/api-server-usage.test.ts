/**
 * Measures the check of a store from the API server's side: it must send every form of request that kube-apiserver
 * sends, and fail a store that omits a field that kube-apiserver reads.
 */
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

/**
 * The output of testing/small-store/record-requests.ts for kube-apiserver 1.36.3 on etcd 3.6.8, once with and once
 * without --watch-cache, and with --etcd-compaction-interval=5s. The clients created, applied, updated, deleted, listed
 * and watched ConfigMaps and Events: in pages, by name, and at an exact resourceVersion.
 */
const recordedForms = [
  "Compact(revision)",
  "LeaseGrant(TTL)",
  "Range(compact_rev_key)",
  "Range(count_only key range_end)",
  "Range(key limit range_end revision)",
  "Range(key limit range_end)",
  "Range(key limit revision)",
  "Range(key limit)",
  "Range(key range_end revision)",
  "Range(key range_end)",
  "Range(key)",
  "Status()",
  "Txn(compare(compact_rev_key version) failure(range(compact_rev_key)) success(put(compact_rev_key value)))",
  "Txn(compare(compact_rev_key version=0) failure(range(compact_rev_key)) success(put(compact_rev_key value)))",
  "Txn(compare(key mod_revision target) failure(range(key)) success(delete(key)))",
  "Txn(compare(key mod_revision target) failure(range(key)) success(put(key lease value)))",
  "Txn(compare(key mod_revision target) failure(range(key)) success(put(key value)))",
  "Txn(compare(key mod_revision=0 target) failure(range(key)) success(put(key lease value)))",
  "Txn(compare(key mod_revision=0 target) failure(range(key)) success(put(key value)))",
  "Txn(compare(key mod_revision=0 target) success(put(key lease value)))",
  "Txn(compare(key mod_revision=0 target) success(put(key value)))",
  "Watch(cancel)",
  "Watch(create(compact_rev_key start_revision))",
  "Watch(create(key prev_kv progress_notify range_end start_revision))",
  "Watch(create(key prev_kv range_end start_revision))",
  "Watch(create(key prev_kv start_revision))",
  "Watch(progress())"
]

/** The source of 1.36 has these too, but those clients did not cause them. */
const formsInSource = [
  "Range(key keys_only range_end)", // etcd3/store.go getKeys
  "Watch(create(key prev_kv progress_notify start_revision))" // etcd3/watcher.go startWatching
]

/**
 * Read from etcd3/store.go streamChunks and etcd3/watcher.go syncStreamRecursive of 1.37. They take the place of the
 * two lists without a limit, unless the store lacks the method.
 */
const streamedForms = [
  "RangeStream(key limit range_end revision)",
  "RangeStream(key limit range_end)",
  "RangeStream(key range_end revision)",
  "RangeStream(key range_end)"
]
const replacedByStreams = ["Range(key range_end revision)", "Range(key range_end)"]

/** The sources are below pkg/storage in k8s.io/apiserver, or in etcd's client/v3. Each row names a case. */
const readFields = [
  ["range.header", "etcd3/store.go Get, GetList; etcd3/watcher.go sync", "life-cycle"],
  ["range.kvs.key", "etcd3/store.go GetList, getKeys", "similar-keys"],
  ["range.kvs.value", "etcd3/store.go Get, GetList; etcd3/compact.go getCompactRev", "life-cycle"],
  ["range.kvs.modRevision", "etcd3/store.go Get, getState", "life-cycle"],
  ["range.count", "etcd3/store.go GetList, Stats", "pages"],
  ["range.more", "etcd3/watcher.go sync", "pages"],
  ["txn.header", "etcd3/store.go Create, GuaranteedUpdate, conditionalDelete", "life-cycle"],
  ["txn.succeeded", "etcd3/store.go Create, GuaranteedUpdate, conditionalDelete", "life-cycle"],
  ["txn.results", "client/v3/kubernetes kvFromTxnResponse", "stale-writes"],
  ["txn.results.range.kvs.value", "etcd3/store.go getState; etcd3/compact.go Compact", "stale-writes"],
  ["txn.results.range.kvs.modRevision", "etcd3/store.go getState", "stale-writes"],
  ["txn.results.range.kvs.version", "etcd3/compact.go Compact", "two-compactions"],
  ["watch.header", "etcd3/watcher.go startWatching", "idle-progress"],
  ["watch.id", "client/v3 dispatchEvent", "shared-stream"],
  ["watch.created", "client/v3 watchGRPCStream.run", "past-watch"],
  ["watch.events.isDeletion", "etcd3/event.go parseEvent", "past-watch"],
  ["watch.events.kv.key", "etcd3/event.go parseEvent", "past-watch"],
  ["watch.events.kv.value", "etcd3/event.go parseEvent; etcd3/compact.go fromWatchResponse", "followed-compactions"],
  ["watch.events.kv.modRevision", "etcd3/event.go parseEvent", "past-watch"],
  ["watch.events.kv.createRevision", "etcd3/event.go parseEvent, through IsCreate", "past-watch"],
  ["watch.events.previous.value", "etcd3/event.go parseEvent", "past-watch"],
  ["grant.id", "etcd3/lease_manager.go GetLease", "expiry"],
  ["rangeStream.range", "etcd3/store.go streamChunks", "pages"],
  ["rangeStream.range.header", "etcd3/store.go streamChunks; etcd3/watcher.go syncStreamRecursive", "pages"],
  ["rangeStream.range.kvs.modRevision", "etcd3/store.go appendChunk", "pages"],
  ["rangeStream.range.count", "etcd3/store.go GetList", "pages"],
  ["rangeStream.range.more", "etcd3/store.go streamChunks", "pages"]
]
// It reads four more fields, and works without each. `canceled` and `compactRevision` of a watch each end it alone.
// Without the status's `version` it requests no progress. The status's `dbSize` only feeds a metric.

const out = newDirectory()
afterAll(() => rmSync(out, { recursive: true }))

const mode = ["check", "--without", "etcd", "--clock", "real", "--runs", "0", "--out", out]
const store = ["--", process.execPath, packageFile("properties/testing/small-store.ts"), "{port}", "{data}"]

it("the cases send every form of request that the API server sends, and a correct store holds", async () => {
  const file = join(out, "forms")
  const { status, stdout } = await inProcess(...mode, "--skip-group", "restarts", ...store, `forms=${file}`)
  expect(status, stdout).toBe(0)
  const sent = readFileSync(file, "utf8").split("\n")
  expect([...recordedForms, ...formsInSource].filter((form) => !sent.includes(form))).toEqual([])
})

it.each([
  { options: [], says: "lists use RangeStream", added: streamedForms, removed: replacedByStreams },
  { options: ["no-stream"], says: "the store lacks RangeStream", added: replacedByStreams, removed: [] }
])("for 1.37 a correct store holds, and $says", async ({ added, options, removed, says }) => {
  const file = join(out, `forms-${options.length}`)
  const flags = ["--kubernetes", "1.37", "--case", "lists", "--case", "compacted-revision"]
  const { status, stdout } = await inProcess(...mode, ...flags, ...store, `forms=${file}`, ...options)
  expect([status, stdout]).toEqual([0, expect.stringContaining(says)])
  const sent = readFileSync(file, "utf8").split("\n")
  const pages = recordedForms.filter((form) => form.startsWith("Range(key limit range_end"))
  expect([...pages, ...added].filter((form) => !sent.includes(form))).toEqual([])
  expect(removed.filter((form) => sent.includes(form))).toEqual([])
})

it.each(readFields)("a store without %s fails, because of %s", async (field, _source, caseId) => {
  const { status, stdout } = await inProcess(
    ...mode,
    ...(field.startsWith("rangeStream") ? ["--kubernetes", "1.37"] : []),
    "--case",
    caseId,
    "--wait-seconds",
    "0.2",
    ...store,
    `omits=${field}`
  )
  expect([1, 2], stdout).toContain(status)
})
