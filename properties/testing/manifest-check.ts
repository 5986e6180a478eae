/** Small manifests, and `check -f` on two nodes, for tests. */
import { mkdtempSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { stringify } from "yaml"
import type { CommonReport } from "#harness/report/json.ts"
import { inProcess } from "#properties/testing/cli.ts"

export const manifest = (apiVersion: string, kind: string, name: string, spec: object): object => ({
  apiVersion,
  kind,
  metadata: { name },
  spec
})

interface WorkloadParts {
  readonly kind?: string
  readonly labels?: object
  readonly spec?: object
  readonly pod?: object
  readonly container?: object
}

export const workload = (
  name: string,
  { container, kind = "Deployment", labels, pod, spec }: WorkloadParts = {}
): object =>
  manifest("apps/v1", kind, name, {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name, ...labels } },
      spec: { containers: [{ name: "main", image: "example.com/app:1", ...container }], ...pod }
    },
    ...spec
  })

export const service = (name: string, selector: object = { app: name }): object =>
  manifest("v1", "Service", name, { selector, ports: [{ port: 80 }] })

export const budget = (name: string): object =>
  manifest("policy/v1", "PodDisruptionBudget", name, { minAvailable: 1, selector: { matchLabels: { app: name } } })

export const annotated = (object: { readonly metadata?: object }, annotations: object): object => ({
  ...object,
  metadata: { ...object.metadata, annotations }
})

/** A Job that Helm runs as this hook. */
export const hookJob = (hook: string, command: ReadonlyArray<string>): object => {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command }] } }
  return annotated(manifest("batch/v1", "Job", "hook", { backoffLimit: 0, template }), { "helm.sh/hook": hook })
}

export const writeObjects = (file: string, objects: ReadonlyArray<object>): string => {
  writeFileSync(file, objects.map((object) => stringify(object)).join("---\n"))
  return file
}

export type CheckResult = typeof CommonReport.Type & {
  /** "PROPERTY NAME" for each finding without a waiver. */
  readonly failed: ReadonlyArray<string>
}

/** Rejects with the message if the input is refused. Without --runs among the flags, no run is generated. */
export const checkObjects = async (
  directory: string,
  objects: ReadonlyArray<object>,
  ...flags: ReadonlyArray<string>
): Promise<CheckResult> => {
  const file = writeObjects(join(directory, "app.yaml"), objects)
  const cluster = writeObjects(join(directory, "cluster.yaml"), [{ nodes: 2, zones: 1 }])
  const runs = flags.includes("--runs") ? [] : ["--runs", "0", "--faults", "none"]
  const fixed = ["--jobs", "1", "--shrink-seconds", "0", "--json", "--out", mkdtempSync(join(directory, "out-"))]
  const { stderr, stdout } = await inProcess("check", "-f", file, "--cluster", cluster, ...runs, ...fixed, ...flags)
  if (stdout === "") throw new Error(stderr)
  const { report } = JSON.parse(stdout) as { report: typeof CommonReport.Type }
  const violations = report.findings.filter(({ waiver }) => waiver === undefined)
  return { ...report, failed: violations.map(({ objects: [object], property }) => `${property} ${object?.name}`) }
}
