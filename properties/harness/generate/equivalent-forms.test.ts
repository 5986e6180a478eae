import { expect, it } from "vitest"
import { inForms } from "#harness/generate/equivalent-forms.ts"

const ports = [{ name: "http", containerPort: 80 }]
const isIn = (key: string, value: string): object => ({ key, operator: "In", values: [value] })

it("moves the ports of a template's first container to a sidecar", () => {
  const { template } = inForms({ template: { containers: [{ name: "main", ports }] } }, ["inSidecar"])
  expect(template).toEqual({
    containers: [{ name: "main" }],
    initContainers: [expect.objectContaining({ restartPolicy: "Always", ports })]
  })
})

it("writes selectors as expressions", () => {
  expect(inForms([{ matchLabels: { app: "web" } }], ["asExpressions"])).toEqual([
    { matchExpressions: [isIn("app", "web")] }
  ])
})

it("writes a node selector as an affinity", () => {
  const spec = { containers: [], nodeSelector: { "kubernetes.io/hostname": "n", disk: "ssd" } }
  const term = { matchFields: [isIn("metadata.name", "n")], matchExpressions: [isIn("disk", "ssd")] }
  expect(inForms(spec, ["asAffinity"])).toEqual({
    containers: [],
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } } }
  })
})

it("leaves an object that already uses the other form", () => {
  const spec = { containers: [{ ports }], initContainers: [], nodeSelector: { disk: "ssd" }, affinity: {} }
  const selector = { matchLabels: { app: "web" }, matchExpressions: [] }
  expect(inForms({ spec, selector }, ["inSidecar", "asExpressions", "asAffinity"])).toEqual({ spec, selector })
})
