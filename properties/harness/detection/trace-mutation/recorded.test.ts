/** Mutants of a small synthetic recording. */
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { properties as all } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { mutators, rejected, mutationTestRecordings } from "#harness/detection/trace-mutation/recorded.ts"
import { whyEquivalent } from "#harness/detection/trace-mutation/recorded-equivalence.ts"
import {
  type RecordedLine, RecordedHistory, applyMutant
} from "#harness/detection/trace-mutation/recorded-history.ts"

const judging = { charts, properties: [...all, ...recordedOnly] }
const at = (second: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toISOString()
const map = (revision: number, data: string, second: number, type: string): RecordedLine => ({ at: at(second), type,
  resource: "configmaps", object: { kind: "ConfigMap", apiVersion: "v1", data: { key: data }, metadata: { name: "one",
    namespace: "default", uid: "u1", resourceVersion: String(revision), creationTimestamp: "2026-01-01T00:00:01Z" } } })
const small: ReadonlyArray<RecordedLine> = [
  { recording: 1 } as RecordedLine,
  { at: at(0), resource: "configmaps", type: "LIST",
    object: { kind: "ConfigMapList", apiVersion: "v1", metadata: { resourceVersion: "1" }, items: [] } },
  { at: at(0), resource: "configmaps", type: "OPENED" },
  map(2, "a", 1, "ADDED"), map(4, "b", 2, "MODIFIED"), map(6, "c", 3, "MODIFIED"), map(7, "c", 4, "DELETED")
]
const lieAt = (kind: string, place: number) => {
  const history = new RecordedHistory(small)
  const mutant = mutators[kind]!(history, place, () => 0)!
  return { why: whyEquivalent(kind, mutant, history), found: rejected(applyMutant(mutant, small), judging) }
}

describe("mutants of a recording", () => {
  it("are not reported if nothing is changed", () => {
    expect(rejected(small, judging)).toBeUndefined()
  })
  it.each([["creation dropped", 3], ["told twice", 4], ["arrives out of order", 4],
    ["removed with finalizers", 6]])("are noticed: %s", (kind, place) => {
    const { found, why } = lieAt(kind, place)
    expect(why).toBeUndefined()
    expect(found).toBeDefined()
  })
  it("are equivalent, and accepted, if two writes could have been one", () => {
    expect(lieAt("change dropped", 4)).toEqual({ why: "two writes to one part of an object can have been one",
      found: undefined })
  })
  it("cannot be measured on a recording that already has a violation", () => {
    const bite = () => mutationTestRecordings([{ file: "f", lines: [...small, small[3]!] }],
      { ...judging, perKind: 1, pick: () => 0 })
    expect(bite).toThrow(/rejected before it is mutated/)
  })
})
