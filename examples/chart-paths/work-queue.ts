/** Tests a work queue against the statechart work-queue.key. Usage: node work-queue.ts SPEC_DIRECTORY */
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { charts } from "plimsoll/model/work-queue.ts"
import { pathsOf } from "./paths.ts"

/** The implementation under test. */
class WorkQueue {
  readonly queued = new Set<string>()
  readonly processing = new Set<string>()
  readonly dirty = new Set<string>()

  add(key: string): void {
    if (this.processing.has(key)) this.dirty.add(key)
    else this.queued.add(key)
  }

  take(key: string): void {
    this.queued.delete(key)
    this.processing.add(key)
  }

  done(key: string): void {
    this.processing.delete(key)
    if (this.dirty.delete(key)) this.queued.add(key)
  }
}

const stateOf = (queue: WorkQueue, key: string): string =>
  (["queued", "dirty", "processing"] as const).find((state) => queue[state].has(key)) ?? "absent"

const spec = process.argv[2] ?? "spec"
const vectors = JSON.parse(readFileSync(`${spec}/data/vectors/charts/work-queue.key.json`, "utf8"))
const paths = pathsOf(charts["work-queue.key"], vectors)

for (const { steps } of paths) {
  const queue = new WorkQueue()
  for (const { event, state } of steps) {
    if (event.type === "key.added") queue.add("web")
    if (event.type === "key.taken") queue.take("web")
    if (event.type === "key.done") queue.done("web")
    assert.equal(stateOf(queue, "web"), state.value)
  }
}
process.stdout.write(`The queue followed all ${paths.length} paths.\n`)
