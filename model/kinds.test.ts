/** Compares the table of kinds with Kubernetes' published schemas and with recorded objects. */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { apiVersionOf, kinds, resources, type Resource } from "#model/kinds.ts"
import { realRecords, recordings } from "#traces/fixtures/real.ts"

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url))
const schemas = readFileSync(here("objects/schemas.json"), "utf8")

describe("the published schemas", () => {
  it("are those from which the types were generated", () => {
    const hash = createHash("sha256").update(schemas).digest("hex")
    expect(readFileSync(here("objects/generated.d.ts"), "utf8")).toContain(`sha256 ${hash}`)
  })
  it.each(resources)("include %s", (resource) => {
    const published = JSON.parse(schemas) as Readonly<Record<string, unknown>>
    expect(published[kinds[resource].schema]).toBeDefined()
  })
})

const resourceOf = new Map(resources.map((resource) =>
  [`${apiVersionOf(kinds[resource])}/${kinds[resource].kind}`, resource]))

type Json = Readonly<Record<string, unknown>>
const missing = (value: unknown, path: ReadonlyArray<string>): boolean => {
  const [first, ...rest] = path
  if (first === undefined) return false
  const isEach = first.endsWith("[]")
  const found = (value as Json | null | undefined)?.[isEach ? first.slice(0, -2) : first]
  if (!isEach) return found === undefined || found === null || missing(found, rest)
  return Array.isArray(found) && found.some((one) => missing(one, rest))
}

describe("every guaranteed path of a kind is in every recorded object of it", () => {
  const found = new Map<Resource, { objects: number; readonly lacks: Set<string> }>(
    resources.map((resource) => [resource, { objects: 0, lacks: new Set() }]))
  const look = (object: Json, listed?: string): void => {
    const resource = resourceOf.get(`${String(object["apiVersion"])}/${String(object["kind"] ?? "")}`) ??
      resources.find((one) => one === listed)
    if (resource === undefined) return
    const entry = found.get(resource)!
    entry.objects++
    for (const path of kinds[resource].guaranteed) if (missing(object, path.split("."))) entry.lacks.add(path)
  }
  // Kinds that no recording watched appear in the responses to their writes.
  for (const file of [...recordings, "answers.ndjson.gz", "namespace.full.audit.log.gz"]) {
    type Line = {
      type?: string; resource?: string; object?: Json & { items?: ReadonlyArray<Json> }; responseObject?: Json
      answer?: Json; path?: string
    }
    for (const line of realRecords<Line>(file)) {
      // A dry run's object was never stored.
      if (line.answer !== undefined && !line.path!.includes("dryRun")) look(line.answer)
      const plural = line.resource?.split("/").at(-1)?.split(".")[0]
      if (line.type === "LIST") for (const item of line.object?.items ?? []) look(item, plural)
      else if (line.responseObject !== undefined) look(line.responseObject)
      else if (line.object !== undefined && /^(ADDED|MODIFIED|DELETED)$/.test(line.type ?? "")) look(line.object)
    }
  }
  // No node of a recorded cluster had a CSI driver.
  it.each(resources.filter((one) => one !== "csinodes"))("%s", (resource) => {
    const { lacks, objects } = found.get(resource)!
    expect(objects).toBeGreaterThan(0)
    expect([...lacks]).toEqual([])
  })
})
