/** Generators of `always` claims. Each has its meaning as a plain function, beside its CEL and its TypeScript. */
import * as fc from "fast-check"
import type { Invariant } from "#properties/testing/meaning-oracle.ts"
import { yamlOf } from "#properties/testing/laws/inputs.ts"
import type { Files } from "#properties/testing/laws/scratch.ts"

// oxlint-disable-next-line typescript/no-explicit-any -- The predicates read any kind of object.
type Item = any

/** The text of a predicate is also the callback of a property, so it uses nothing outside itself. */
const ofWorkloads: Readonly<Record<string, (o: Item) => boolean>> = {
  '!condition(o, "ReplicaFailure")': (o) => !o.status.conditions?.some((c: Item) => c.type === "ReplicaFailure"),
  "o.status.replicas == o.status.readyReplicas": (o) => (o.status.replicas ?? 0) === (o.status.readyReplicas ?? 0),
  "o.status.readyReplicas >= 1": (o) => o.status.readyReplicas >= 1,
  "o.status.replicas <= o.spec.replicas": (o) => (o.status.replicas ?? 0) <= o.spec.replicas,
  "o.status.updatedReplicas <= 1": (o) => (o.status.updatedReplicas ?? 0) <= 1,
  "o.spec.replicas >= 1": (o) => o.spec.replicas >= 1
}

const ofPods: Readonly<Record<string, (o: Item) => boolean>> = {
  'o.status.phase == "Running"': (o) => o.status.phase === "Running",
  'o.status.phase != "Failed"': (o) => o.status.phase !== "Failed",
  'condition(o, "Ready")': (o) => o.status.conditions?.some((c: Item) => c.type === "Ready" && c.status === "True"),
  "has(o.spec.nodeName)": (o) => o.spec.nodeName !== undefined,
  "!has(o.metadata.deletionTimestamp)": (o) => o.metadata.deletionTimestamp === undefined,
  'o.spec.containers[0].image == "web:1"': (o) => o.spec.containers[0].image === "web:1"
}

export interface Written {
  readonly kind: string
  /** A key of `ofPods` or `ofWorkloads`. */
  readonly test: string
  readonly form: "each" | "all" | "exists" | "two" | "not-one" | "typescript"
  readonly from: "start" | "first-true" | undefined
}

export const invariantsOf = (...kinds: ReadonlyArray<string>): fc.Arbitrary<Written> =>
  fc.constantFrom(...kinds).chain((kind) =>
    fc.record({
      kind: fc.constant(kind),
      test: fc.constantFrom(...Object.keys(kind === "Pod" ? ofPods : ofWorkloads)),
      form: fc.constantFrom("each", "each", "each", "all", "all", "exists", "two", "not-one", "typescript"),
      from: fc.constantFrom(undefined, undefined, undefined, "start", "first-true")
    })
  )

export const meaningOf = ({ form, from, kind, test }: Written): Invariant => {
  const predicate = (ofPods[test] ?? ofWorkloads[test])!
  const count = (objects: ReadonlyArray<Item>): number => objects.filter((object) => predicate(object)).length
  const ofSets: Partial<Record<Written["form"], Invariant["isTrue"]>> = {
    exists: (objects) => count(objects) >= 1,
    two: (objects) => count(objects) >= 2,
    "not-one": (objects) => count(objects) !== 1
  }
  return {
    kind,
    isOfEachObject: form === "each" || form === "typescript",
    isTrue: ofSets[form] ?? ((objects) => count(objects) === objects.length),
    hasStartUp: form !== "typescript" && from !== "start"
  }
}

/** The file, and the flags that check only this claim. */
export const invariantFlags = ({ form, from, kind, test }: Written): { files: Files; flags: ReadonlyArray<string> } => {
  if (form === "typescript") {
    const module = `import { always } from "plimsoll"
const isTrue = ${String(ofPods[test] ?? ofWorkloads[test])}
export const claim = always({
  id: "mine.claim", says: "it is true", each: "${kind.toLowerCase()}s", check: (o) => !!isTrue(o)
})
`
    return { files: { "claim.ts": module }, flags: ["--properties", "claim.ts", "--only", "mine.claim"] }
  }
  const always = {
    each: test.replaceAll(/\bo\b/g, "object"),
    all: `objects.all(o, ${test})`,
    exists: `objects.exists(o, ${test})`,
    two: `size(objects.filter(o, ${test})) >= 2`,
    "not-one": `size(objects.filter(o, ${test})) != 1`
  }[form]
  return {
    files: { "claim.yaml": yamlOf({ expectations: [{ name: "claim", select: { kind }, always, from }] }) },
    flags: ["--properties", "claim.yaml", "--only", "expect.*"]
  }
}
