import * as fc from "fast-check"
import { expect, it, onTestFinished } from "vitest"
import { served } from "#properties/testing/served.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const cases = Number(process.env.PLIMSOLL_CASES ?? 600)
const template = { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "a", image: "a" }] } }
const metadata = { name: "a", labels: { app: "a" } }
const collections = {
  "/api/v1/namespaces/default/configmaps": { metadata, data: { a: "b" } },
  "/api/v1/namespaces/default/pods": { metadata, spec: template.spec },
  "/api/v1/namespaces/default/services": { metadata, spec: { ports: [{ port: 80 }] } },
  "/api/v1/namespaces": { metadata },
  "/apis/apps/v1/namespaces/default/deployments":
    { metadata, spec: { replicas: 0, selector: { matchLabels: { app: "a" } }, template } },
  "/apis/rbac.authorization.k8s.io/v1/clusterroles": { metadata, rules: [] },
  "/apis/example.com/v1/constructor": { metadata }
}
const word = fc.constantFrom("", "a", "0", "-1", "1e9", "true", "All", "constructor", "__proto__", "a=b", "a in (", "é")
const junk = fc.oneof(word, fc.integer(), fc.constantFrom(null, true, [], {}, [null], 1.5),
  fc.jsonValue({ maxDepth: 2 }))

/** The value with one of its parts replaced. */
const damaged = (value) => typeof value !== "object" || Object.keys(value).length === 0 ? junk
  : fc.oneof({ weight: 1, arbitrary: junk }, { weight: 5, arbitrary: fc.constantFrom(...Object.keys(value))
    .chain((key) => damaged(value[key]).map((part) => Object.assign(structuredClone(value), { [key]: part }))) })

const otherBodies = [{ metadata, spec: { replicas: 0 } }, { metadata, target: { kind: "Node", name: "node-a1" } },
  { metadata, deleteOptions: { gracePeriodSeconds: 1, preconditions: { uid: "a" } } },
  { propagationPolicy: "Orphan", dryRun: ["All"], preconditions: { uid: "a" } },
  [{ op: "add", path: "/metadata/labels/b", value: "c" }]]
const parameters = ["labelSelector", "fieldSelector", "resourceVersionMatch", "dryRun", "fieldValidation", "limit",
  "continue", "gracePeriodSeconds", "propagationPolicy", "includeObject"]
const requests = fc.constantFrom(...Object.entries(collections)).chain(([collection, valid]) => fc.record({
  method: fc.constantFrom("GET", "POST", "POST", "PUT", "PUT", "PATCH", "PATCH", "DELETE", "OPTIONS"),
  path: fc.constantFrom("", "", "", "/a", "/a", "/a", "/a/scale", "/a/eviction", "/a/binding", "/%zz", "/a/b/c", "//")
    .map((rest) => collection + rest),
  query: fc.dictionary(fc.constantFrom(...parameters), word, { maxKeys: 1 }),
  body: fc.oneof({ weight: 4, arbitrary: damaged(valid) }, fc.constant(valid), fc.string(),
    fc.constantFrom(...otherBodies).chain(damaged)).map((one) => typeof one === "string" ? one : JSON.stringify(one)),
  type: fc.constantFrom("application/json", "application/json", "application/yaml", "text/plain",
    "application/vnd.kubernetes.protobuf"),
  patchType: fc.constantFrom("merge", "json", "strategic-merge").map((type) => `application/${type}-patch+json`),
  accept: fc.constantFrom("*/*", "application/json;as=Table;v=v1;g=meta.k8s.io")
}))

it("answers every malformed request with a Status, and the cluster goes on", async () => {
  const session = await served()
  onTestFinished(session.remove)
  const [codes, wrong] = [new Set(), []]
  for (const one of drawValues(requests, { seed: Number(process.env.PLIMSOLL_SEED ?? 1), numRuns: cases })) {
    const { accept, body, method, patchType, path, query, type } = one
    const answer = await session.send(method, `${path}?${new URLSearchParams(query)}`,
      { body, headers: { accept, "content-type": method === "PATCH" ? patchType : type } })
    codes.add(answer.code)
    const isStatus = answer.body.kind === "Status" && answer.body.code === answer.code
    if (answer.code >= 400 && (!isStatus || answer.code > 500 || answer.body.reason === "InternalError")) {
      wrong.push([one, answer.body])
    }
  }
  const { result } = await session.finish()
  expect(wrong.slice(0, 3)).toEqual([])
  expect([...codes]).toEqual(expect.arrayContaining([200, 201, 400, 404, 405, 415, 422]))
  expect(result.all.map(({ id, message }) => `${id}: ${message}`)).toEqual([])
})
