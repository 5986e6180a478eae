/** Builds small inputs for the tests of `judge`, and checks them in this process. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { gunzipSync } from "node:zlib"
import { type Conclusion, conclusionOf } from "#harness/modes/judge/evidence.ts"
import { type Given, type Judged, judgeFiles } from "#harness/modes/judge/check.ts"

export class Scratch {
  readonly directory = mkdtempSync(join(tmpdir(), "plimsoll-judge-"))
  #files = 0

  /** An array is written as JSON lines; a string in it stands for itself. */
  write(content: string | ReadonlyArray<unknown>, name = `file-${this.#files++}`): string {
    const path = join(this.directory, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, typeof content === "string" ? content
      : content.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""))
    return path
  }
  remove(): void {
    rmSync(this.directory, { recursive: true })
  }
}

export const linesIn = (file: string): Array<any> =>
  gunzipSync(readFileSync(file)).toString("utf8").trim().split("\n").map((line) => JSON.parse(line))

export interface Result extends Judged, Conclusion {
  /** "ID OBJECT" of each violation. */
  readonly violations: ReadonlyArray<string>
  /** The number of skipped records of all files, by reason. */
  readonly skipped: Readonly<Record<string, number>>
}

export const judged = async (paths: string | ReadonlyArray<string>, given?: Given): Promise<Result> => {
  const result = await judgeFiles([paths].flat(), given)
  const skipped: Record<string, number> = {}
  for (const { count, reason } of result.inputs.flatMap((input) => input.skipped)) {
    skipped[reason] = (skipped[reason] ?? 0) + count
  }
  return { ...result, ...conclusionOf(result, given), skipped,
    violations: result.verdicts.flatMap(({ id, violations = [] }) =>
      violations.map(({ object }) => `${id} ${object}`)) }
}

export const timeAt = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, 0, second * 1_000)).toISOString()

/** A bound pod in the namespace shop. */
export const pod = (name: string, revision: number, phase: string, metadata: object = {}): any => ({
  kind: "Pod", apiVersion: "v1",
  metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: String(revision), generation: 1,
    creationTimestamp: "2026-03-02T10:00:00Z", ...metadata },
  spec: { containers: [{ name: "c", image: "app:1" }], nodeName: "n1", restartPolicy: "Never" }, status: { phase }
})

/** An audit event whose response is `object`. */
export const audited = (second: number, verb: string, object: any, more: object = {}): any => ({
  kind: "Event", apiVersion: "audit.k8s.io/v1", level: "RequestResponse", auditID: `a${second}`,
  stage: "ResponseComplete", verb, userAgent: "kubectl/v1.36.3",
  objectRef: { resource: `${object.kind.toLowerCase()}s`, namespace: "shop", name: object.metadata.name },
  responseStatus: { code: 200 }, responseObject: object, stageTimestamp: timeAt(second), ...more
})

/** A recording that lists `pods` at revision 100, then has one of `events` each second. */
export const recorded = (pods: ReadonlyArray<object>, events: ReadonlyArray<object>): Array<object> => [
  { recording: 1 },
  { at: timeAt(0), resource: "pods", type: "LIST", object: { metadata: { resourceVersion: "100" }, items: pods } },
  ...events.map((event, i) => ({ at: timeAt(i + 1), resource: "pods", type: "MODIFIED", ...event }))
]
