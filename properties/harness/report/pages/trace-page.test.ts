/** The data of a trace's page. traces/viewer/trace.integration.test.ts opens such pages in a browser. */
import { chmodSync, readFileSync, statSync } from "node:fs"
import { beforeAll, describe, expect, it } from "vitest"
import { readTrace } from "#harness/saved/stored.ts"
import { counterexamplePage } from "#harness/modes/model-check/counterexample-page.ts"
import { tracePage } from "#harness/report/pages/trace-page.ts"
import { packageFile } from "#harness/package-files.ts"
import { search } from "#harness/model-check/explore.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { blockOf, renamed, traceOfBug } from "#properties/testing/pages.ts"
import { lock } from "#properties/testing/scopes.ts"

const indexOf = (html) => blockOf(html, "index")
const partsAt = ({ parts }, row) => parts.flatMap((history) => history.findLast(([from]) => from <= row)?.[1] ?? [])
const withoutRows = (parts) =>
  parts.map(({ object: _object, reported: _reported, ...part }) => JSON.stringify(part)).sort()
const typeOf = ({ columns, strings }, row) => strings[columns.type[row]]

let file, staleRead, deadline
beforeAll(async () => {
  file = await traceOfBug("api-01")
  staleRead = readTrace(file)
  deadline = readTrace(await traceOfBug("nod-05"))
})

describe("the page of a trace", () => {
  it("opens a stale read on the cache that lacks the pod", () => {
    const index = indexOf(tracePage(staleRead))
    expect(index.opening).toMatchObject({ marked: staleRead.header.broke.seq, tab: "caches" })
    const parts = partsAt(index, index.opening.row)
    const cache = parts.find(({ reflector }) => reflector === "pods?spec.nodeName=worker-1")
    const [created] = index.objects.find(({ key }) => key === "default/solo-0").versions
    expect(created.sets).toContain(cache.reflector)
    expect(cache.revision).toBeLessThan(created.revision)
  })
  it("forgets a process's caches when it crashes", () => {
    const index = indexOf(tracePage(staleRead))
    const { seq } = staleRead.lines.find(({ event }) => event.type === "process.crashed")
    const cachesAt = (row) => partsAt(index, row).filter(({ actor }) => actor === "kubelet/worker-1").length
    expect([cachesAt(seq - 1), cachesAt(seq)]).toEqual([2, 0])
    expect(index.spans).toContainEqual(expect.objectContaining({ kind: "down", actor: "kubelet/worker-1", from: seq }))
  })
  it("opens a missed deadline at its end, and marks the commit that started it", () => {
    const index = indexOf(tracePage(deadline))
    const { marked, row } = index.opening
    expect([deadline.lines[marked].event.key, row]).toEqual(["/registry/nodes/worker-2", deadline.lines.length - 1])
    expect(index.spans).toContainEqual(
      expect.objectContaining({ kind: "deadline", actor: "controller-manager/0", from: marked, to: row }))
  })
  it("counts renewals as heartbeats, but no new Lease and no change of a pod", () => {
    const { columns } = indexOf(tracePage(deadline))
    const hidden = (select) => [...new Set(deadline.lines.filter(select).map(({ seq }) => columns.isHeartbeat[seq]))]
    expect(hidden(({ event }) => event.type === "object.updated" && event.resource === "leases")).toEqual([1])
    expect(hidden(({ event }) => event.type === "object.created" || event.resource === "pods")).toEqual([0])
    expect(hidden(({ event }) => event.type === "kv.invoked" && event.key.includes("/pods/"))).toEqual([0])
  })
  it("infers the states that a trace leaves out", () => {
    const lines = staleRead.lines.map(({ state: _, ...line }) => line)
    const [inferred, given] = [{ ...staleRead, lines }, staleRead].map((trace) => indexOf(tracePage(trace)))
    const statesOf = ({ columns, strings }) =>
      staleRead.lines.filter(({ chart }) => !chart.startsWith("run.")).map(({ seq }) => strings[columns.state[seq]])
    expect(statesOf(inferred)).toEqual(statesOf(given))
    expect(statesOf(inferred)).toContain("leader")
  })
  it("holds the part around the failure of a long trace, says so, and shows the same cluster there", () => {
    const [part, whole] = [indexOf(tracePage(deadline, 200)), indexOf(tracePage(deadline))]
    const marked = whole.opening.marked
    expect(whole.omission).toBeUndefined()
    expect(part.omission).toContain(`to ${(marked + 20).toLocaleString("en-US")} of`)
    expect(part.columns.seq.length).toBeLessThan(300)
    expect(part.opening.key.map((row) => part.columns.seq[row])).toEqual(whole.opening.key)
    expect(withoutRows(partsAt(part, part.opening.marked))).toEqual(withoutRows(partsAt(whole, marked)))
  })
  it("has no text of the trace outside its encoded data, except for the escaped title", () => {
    const text = "</script><img src=x onerror=alert(1)>"
    const html = tracePage({ header: { why: text }, lines: renamed(staleRead.lines, "solo-0", text) })
    expect(html).not.toContain("<img")
    expect(indexOf(html).objects.map(({ key }) => key)).toContain(`default/${text}`)
  })
})

describe("show --html", () => {
  it("writes the page, as private as the trace", async () => {
    const page = `${newDirectory()}/a/page.html`
    chmodSync(file, 0o600)
    expect(await inProcess("show", file, "--html", page, "--json"))
      .toMatchObject({ status: 0, stdout: `${JSON.stringify({ page })}\n` })
    expect(statSync(page).mode & 0o777).toBe(0o600)
    expect(indexOf(readFileSync(page, "utf8")).violation.id).toBe("informer.initial-list-fresh")
  })
  it("opens a blocked drain on the refused eviction, with the manifest's line", async () => {
    const [out, manifest] = [newDirectory(), packageFile("examples/manifests/pdb-blocks-drain/broken.yaml")]
    await inProcess("check", "-f", manifest, "--fail-fast", "--jobs", "1", "--out", out)
    const trace = `${out}/app.drain-finishes.ndjson`
    await inProcess("show", trace, "--html", `${out}/page.html`)
    const index = indexOf(readFileSync(`${out}/page.html`, "utf8"))
    const refusal = readTrace(trace).lines.find(({ event }) => event.code === 429)
    expect(index.opening).toMatchObject({ marked: refusal.seq, row: refusal.seq })
    expect(index.opening.key.map((row) => typeOf(index, row))).toContain("step.blocked")
    expect(index.violation).toMatchObject({ mark: "refused attempt", source: `${manifest}:26 spec.minAvailable` })
  })
  it("does not overwrite the trace", async () => {
    expect(await inProcess("show", file, "--html", file))
      .toMatchObject({ status: 64, stderr: expect.stringContaining("is the trace itself") })
    expect(readTrace(file).lines).toEqual(staleRead.lines)
  })
})

describe("the page of a counterexample", () => {
  it("has the loop, which returns to the state before it", () => {
    const scope = { ...lock({ clients: 2, retries: true, full: "dropped" }), always: {} }
    const verdict = search(scope).verdicts.find(({ counterexample }) => counterexample?.loop?.length > 0)
    const { loop, prefix } = verdict.counterexample
    const index = indexOf(counterexamplePage(scope, verdict, verdict.counterexample))
    const last = prefix.length + loop.length
    expect(index.spans).toEqual([{ kind: "loop", text: "repeats for ever", from: prefix.length + 1, to: last }])
    const statesAt = (row) => partsAt(index, row).map(({ context, name, state }) => [name, state, context])
    expect(statesAt(last)).toEqual(statesAt(prefix.length))
    expect(statesAt(0).map(([, state]) => state)).toEqual(["up", "idle", "idle"])
    expect(typeOf(index, 1)).toBe("client.asked")
    expect(index.columns.seq.map((row) => typeOf(index, row))).toContain("lock.granted")
  })
})
