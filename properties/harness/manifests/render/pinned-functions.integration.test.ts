import { execFileSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { renderChart } from "#harness/manifests/render/helm.ts"
import { withPinnedFunctions } from "#harness/manifests/render/pinned-functions.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const chartWith = (template: string, name = "a"): Record<string, string> => ({
  "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
  [`chart/templates/${name}.yaml`]: template
})
const mapOf = (value: string): string => `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: "${value}"}}`

const calls = `now {{ now | date "2006-01-02 15:04:05" }} {{ (now).Unix }} {{ randInt 3 900 }} {{ keys (dict "c" 1 "a" 1
  "b" 1) }}`
const pinned = "now 2026-01-01 00:00:00 1767225600 3 [a b c]"

it("the time, random numbers and the order of keys are fixed", () => {
  enterFileTree(chartWith(mapOf(calls)))
  expect(renderChart("chart", {})[0]!.object["data"]).toEqual({ a: pinned })
})

it("so they are in a packaged chart, whatever the length of a template's name", () => {
  enterFileTree(chartWith(mapOf(calls), "a".repeat(120)))
  execFileSync("helm", ["package", "chart"])
  expect(renderChart("shop-1.0.0.tgz", {})[0]!.object["data"]).toEqual({ a: pinned })
})

it("random text and certificates get stand-ins that take the same arguments", () => {
  const certificate = '(genSignedCert "a" nil (list "b") 1 (genCA "c" 1)).Cert | b64enc'
  enterFileTree(chartWith(mapOf(`{{ 7 | randAlphaNum }} {{ uuidv4 }} {{ htpasswd "a" "b" }} {{ ${certificate} }}`)))
  const copy = withPinnedFunctions("chart", { pinsText: true }, newDirectory)
  const render = (): string => execFileSync("helm", ["template", copy], { encoding: "utf8" })
  expect(render()).toMatch(/a: "[a-z]{7} [\w-]{36} \w+ [\w=]+"/)
  expect(render()).toBe(render())
})

it("Helm's upgrade has a later time than its installation, and a second check repeats both", async () => {
  enterFileTree(chartWith(mapOf("{{ now | unixEpoch }}")))
  const traceOf = async (out: string): Promise<string> => {
    const { status, stderr } = await inProcess(
      ..."check -f chart --jobs 1 --runs 0 --faults none --out".split(" "),
      out
    )
    expect(status, stderr).not.toBe(64)
    return readFileSync(`${out}/resilience/reapply.ndjson`, "utf8")
  }
  const first = await traceOf("first")
  expect(first).toMatch(/1767225600.*1767315661/)
  expect(await traceOf("second")).toBe(first)
})
