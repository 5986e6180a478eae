import { afterAll, describe, expect, it } from "vitest"
import { stringify } from "yaml"
import { audited, judged, linesIn, pod, recorded, Scratch, timeAt } from "#properties/testing/judge-inputs.ts"
import { packageFile } from "#harness/package-files.ts"
import { realFile } from "#traces/fixtures/real.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())
const check = (...files) => judged(files.map((content) => scratch.write(content)))

const regression = [audited(0, "create", pod("p", 101, "Pending")), audited(1, "patch", pod("p", 102, "Succeeded")),
  audited(2, "patch", pod("p", 103, "Running"))]
const regressed = ["pod.pod pods shop/p", "pod.phase-monotonic pods shop/p"]
const text = JSON.stringify
const status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" }
const configMap = (name, revision, metadata = {}) =>
  ({ kind: "ConfigMap", apiVersion: "v1", data: { at: `${revision}` },
  metadata: { ...pod(name, revision, "").metadata, generation: undefined, ...metadata } })

describe("envelopes", () => {
  const aksRow = (event, column = (value) => value) => ({ AuditId: event.auditID, Level: event.level, Verb: event.verb,
    Stage: event.stage, ObjectRef: column(event.objectRef), ResponseStatus: column(event.responseStatus),
    ResponseObject: column(event.responseObject), StageReceivedTime: event.stageTimestamp })
  const gke = ({ responseObject, stageTimestamp, verb }) => ({ timestamp: stageTimestamp, protoPayload: {
    serviceName: "k8s.io", methodName: `io.k8s.core.v1.pods.${verb}`, resourceName: "core/v1/namespaces/shop/pods/p",
    response: { "@type": "core.k8s.io/v1.Pod", ...responseObject }, status: {} } })
  const messages = regression.map((event) => ({ message: text(event), timestamp: 1 }))
  const azure = regression.map((event) => ({ category: "kube-audit", properties: { log: text(event) } }))
  it.each([
    ["aws logs filter-log-events", text({ events: messages, searchedLogStreams: [] }, null, 4)],
    ["a CloudWatch subscription", messages.map((one) => text({ messageType: "DATA_MESSAGE",
      logEvents: [one] })).join("")],
    ["CloudWatch Logs Insights", [{ results: messages.map(({ message }) => [{ field: "@message", value: message }]) }]],
    ["an export of Logs Insights", [regression.map((event) => ({ "@message": event }))]],
    ["an Azure storage account", azure], ["Azure Event Hubs", [{ records: azure }]],
    ["the AzureDiagnostics table", [regression.map((event) => ({ Category: "kube-audit", log_s: text(event) }))]],
    ["the AKSAudit table", regression.map((event) => aksRow(event))],
    ["a Log Analytics response", [{ tables: [{ columns: Object.keys(aksRow({})).map((name) => ({ name })),
      rows: regression.map((event) => Object.values(aksRow(event, text))) }] }]],
    ["gcloud logging read, newest first", regression.toReversed().map((one) => `---\n${stringify(gke(one))}`).join("")],
    ["a container's log file", regression.map((event) => ({ log: `${text(event)}\n`, stream: "stdout" }))]
  ])("%s", async (_, content) => {
    const { inputs, violations } = await check(content)
    expect([violations, inputs[0].records, inputs[0].checked]).toEqual([regressed, 3, 3])
  })
})

describe("several files", () => {
  it("are one history, whatever their order, and an overlap counts once", async () => {
    const { skipped, violations } = await check(regression.slice(1), regression.slice(0, 2))
    expect([violations, skipped]).toEqual([regressed, { duplicate: 1 }])
  })
  it("apply a removal to an object of another file", async () => {
    const removal = audited(1, "delete", configMap("c", 0), { responseObject: status })
    const again = audited(2, "create", configMap("c", 103, { uid: "other" }))
    expect(await check([audited(0, "create", configMap("c", 101))], [removal, again]))
      .toMatchObject({ verdict: "held", skipped: {} })
  })
  it("are sorted when one server's log follows another's in one file", async () => {
    const others = Array.from({ length: 1_500 }, (_, i) => audited(3 + i, "patch", configMap("c", 104 + i)))
    expect((await check([regression[0], regression[2], ...others, regression[1]])).violations).toEqual(regressed)
  })
  it("get a note if a period between them is missing", async () => {
    const { notes } = await check([regression[0]], [audited(600, "create", pod("q", 900, "Pending"))])
    expect(notes).toContainEqual(expect.stringContaining("a file may be missing"))
  })
})

describe("a write whose result is not logged", () => {
  // The hidden write changes the spec, so the next version is no valid single step.
  const changed = pod("p", 103, "Running", { generation: 2 })
  changed.spec.activeDeadlineSeconds = 5
  const around = (...hidden) => [regression[0], ...hidden, audited(2, "patch", changed)]
  const hidden = (more) => audited(1, "patch", changed, { responseObject: undefined, ...more })
  it("is needed to explain the next version", async () => expect((await check(around())).verdict).toBe("conformance"))
  it.each([
    ["level Metadata", hidden({ level: "Metadata" }), "no-body"],
    ["a truncated event", hidden({ annotations: { "audit.k8s.io/truncated": "true" } }), "truncated"],
    ["a 500", hidden({ responseStatus: { code: 500 } }), "unknown-outcome"],
    ["the stage Panic", hidden({ stage: "Panic" }), "unknown-outcome"],
    ["a 504 that is logged after the next write", hidden({ responseStatus: { code: 504 },
      requestReceivedTimestamp: timeAt(1), stageTimestamp: timeAt(61) }), "unknown-outcome"],
    ["a line that was cut in its body", text(audited(1, "patch", changed)).slice(0, -120), "truncated"],
    ["a line that was cut early", text(regression[1]).slice(0, 50), "unreadable"]
  ])("leaves a hole: %s", async (_, event, reason) => {
    const { inputs, sentence, skipped, verdict } = await check(around(event))
    const isDamaged = reason === "truncated" || reason === "unreadable"
    expect([verdict, skipped, inputs[0].hidden]).toEqual([isDamaged ? "unknown" : "held", { [reason]: 1 }, 1])
    expect(sentence).toMatch(isDamaged ? /^1 record .*:2\)$/ : /1 record hidden/)
  })
  it("makes the verdict unknown if such writes are the majority", async () => {
    const many = [1, 1.2, 1.4].map((second) => hidden({ level: "Metadata", stageTimestamp: timeAt(second) }))
    expect(await check(around(...many)))
      .toMatchObject({ verdict: "unknown", sentence: expect.stringContaining("hide 3 of 5") })
  })
  it("does not end the checking of other objects of its resource", async () => {
    const bodiless = audited(0, "create", pod("q", 0, ""), { level: "Metadata", responseObject: undefined })
    expect((await check([bodiless, ...regression])).violations).toEqual(regressed)
  })
})

describe("deletions", () => {
  it("ignores a dry run that is requested in the body", async () => {
    const dry = audited(1, "delete", configMap("c", 0), { requestObject: { dryRun: ["All"] }, responseObject: status })
    expect(await check([audited(0, "create", configMap("c", 101)), dry, audited(2, "patch", configMap("c", 102))]))
      .toMatchObject({ verdict: "held", skipped: { "dry-run": 1 } })
  })
  it("removes each item of a deletecollection, and goes on checking the resource", async () => {
    const items = Array.from({ length: 200 }, (_, i) => configMap(`c${i}`, 101 + i))
    const collection = audited(1, "deletecollection", configMap("", 0),
      { responseObject: { kind: "ConfigMapList", apiVersion: "v1", metadata: {}, items } })
    const creations = (second, uid, revision) => [audited(second, "create", configMap("c7", revision, { uid }))]
    const log = [...items.map((item) => audited(0, "create", item)), collection, ...creations(2, "second", 600)]
    expect(await check(log)).toMatchObject({ verdict: "held", gaps: [], incomplete: [] })
    expect((await check([...log, ...creations(3, "third", 601)])).violations)
      .toEqual(["api-server.name-unique configmaps shop/c7"])
  })
  it("checks a real namespace deletion without a gap", async () => {
    expect(await judged(realFile("namespace.full.audit.log.gz"))).toMatchObject({ verdict: "held", gaps: [] })
  })
  it("accepts an Event that is written through both of its API groups", async () => {
    const event = (revision, apiVersion) => ({ ...configMap("e", revision), kind: "Event", apiVersion })
    expect(await check([audited(0, "create", event(5, "events.k8s.io/v1")), audited(1, "patch", event(6, "v1"))]))
      .toMatchObject({ verdict: "held", skipped: {}, lines: 2 })
  })
  it("accepts an Event whose name is used again after it expired", async () => {
    const event = (revision, uid) =>
      ({ ...configMap("e", revision, { uid }), kind: "Event", apiVersion: "events.k8s.io/v1" })
    expect((await check([audited(0, "create", event(5, "a")), audited(4_000, "create", event(9, "b")),
      audited(20_000, "create", event(12, "c"))])).verdict).toBe("held")
  })
})

describe("beside a recording", () => {
  const recording = recorded([pod("p", 90, "Pending")], [{ object: pod("p", 101, "Running") }, { type: "BOOKMARK" },
    { object: pod("p", 105, "Succeeded") }])
  const refused = (more) => audited(2, "delete", pod("p", 0, ""), { userAgent: "kubelet/v1.36.3",
    responseStatus: { code: 409 }, responseObject: undefined, ...more })
  it("checks the options of a rejected request, and does not take a missing body for missing options", async () => {
    expect((await check(recording, [refused({ requestObject: {} })])).verdict).toBe("safety")
    expect((await check(recording, [refused({ requestObject: { preconditions: { uid: "x" } } })])).verdict).toBe("held")
    for (const more of [{ level: "Metadata" }, { annotations: { "audit.k8s.io/truncated": "true" } }]) {
      expect(await check(recording, [refused(more)])).toMatchObject({ verdict: "unknown", violations: [] })
    }
  })
  it("compares a conditional write with an object that was listed", async () => {
    const update = (expected) =>
      audited(1, "update", pod("p", 101, "Running"), { requestObject: pod("p", expected, "") })
    expect((await check(recording, [update(90)])).verdict).toBe("held")
    expect((await check(recording, [update(80)])).violations).toEqual(["api-server.no-lost-update pods shop/p"])
  })
  it("places requests without a revision by their time", async () => {
    const file = packageFile("traces/recordings/under-faults.ndjson.gz")
    const updates = linesIn(file).filter(({ resource, type }) => resource === "pods" && type === "MODIFIED")
      .map(({ at, object }, i) => audited(i, "update", object,
        { level: "Request", requestObject: object, responseObject: undefined, stageTimestamp: at }))
    const { inputs, verdict } = await judged([file, scratch.write(updates)])
    expect(verdict).toBe("held")
    expect(inputs[1].checked).toBeGreaterThan(40)
  })
})

describe("a real audit log", () => {
  const events = linesIn(realFile("rolling-update.full.audit.log.gz"))
  it.each([
    ["from two servers", [0, 1].map((server) => events.filter((_, i) => i % 2 === server))],
    ["from its middle", [events.slice(events.length >> 1)]],
    ["with status writes at level Request", [events.map((event) => event.objectRef.subresource === "status" &&
      event.objectRef.resource === "pods" ? { ...event, level: "Request", responseObject: undefined } : event)]]
  ])("holds %s", async (_, files) => expect(await check(...files)).toMatchObject({ violations: [], verdict: "held" }))
  it("supports properties that relate several resources, if it begins with the cluster", async () => {
    const related = async (log) => (await check(log)).verdicts.filter(({ id, times }) =>
      id.startsWith("deployment.") && times > 0).length
    expect(await related(events)).toBeGreaterThan(await related(events.slice(events.length >> 1)) + 3)
  })
})
