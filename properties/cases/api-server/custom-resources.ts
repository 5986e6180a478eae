/** Source: kubernetes.io, "Extend the Kubernetes API with CustomResourceDefinitions", v1.36. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, type Fields, invalid, jsonPatch, named, patch, type Steps } from "#harness/generate/sessions/steps.ts"
import { later } from "#properties/cases/api-server/objects.ts"
import type { Situation } from "#properties/cases/case.ts"
import { defineNotes, noteKind, notes } from "#properties/cases/components/shared/custom-resources.ts"

const text = { type: "string" }
const number = { type: "integer" }
const object = (properties: Fields, rest: Fields = {}): Fields => ({ type: "object", properties, ...rest })
const withRule = (rule: string, rest: Fields = {}): Fields => ({ "x-kubernetes-validations": [{ rule, ...rest }] })

const define = (spec: Fields, version: Fields = {}): SessionStep =>
  defineNotes({ schema: { openAPIV3Schema: object({ spec, status: object({ replicas: number }) }) }, ...version })
const note = (name: string, spec: Fields, rest: Fields = {}): SessionStep =>
  create(notes, named(name, { spec, ...rest }))
const change = (changes: Fields, options: Fields = {}): SessionStep => patch(notes, "note", changes, options)

/** An outcome cannot count custom objects. These patches change nothing, and fail unless the note is as stated. */
const has = (path: string, value: unknown): SessionStep =>
  patch(notes, "note", [{ op: "test", path, value }], jsonPatch)
const lacks = (path: string): SessionStep => invalid(patch(notes, "note", [{ op: "remove", path }], jsonPatch))

const schemas: ReadonlyArray<Situation> = [
  {
    name: "A custom object loses the fields that its schema lacks, and gets the defaults",
    given: [
      define(
        object({
          size: { ...number, default: 3 },
          lines: { type: "array", items: object({ text, style: { ...text, default: "plain" } }) },
          tags: { type: "object", additionalProperties: text },
          free: { type: "object", "x-kubernetes-preserve-unknown-fields": true }
        })
      ),
      later(note("note", { unknown: 1, lines: [{ text: "a", unknown: 1 }], tags: { a: "b" }, free: { any: 1 } })),
      has("/spec", { size: 3, lines: [{ text: "a", style: "plain" }], tags: { a: "b" }, free: { any: 1 } })
    ]
  },
  {
    name: "A custom object must fit its schema",
    given: [
      define(
        object(
          {
            size: { ...number, minimum: 1, maximum: 5 },
            style: { ...text, enum: ["plain", "bold"] },
            title: { ...text, maxLength: 3, pattern: "^[a-z]+$" }
          },
          { required: ["size"] }
        )
      ),
      later(note("note", { size: 5, style: "bold", title: "abc" })),
      invalid(note("without-size", {})),
      ...[{ size: 0 }, { size: 6 }, { size: "1" }, { style: "other" }, { title: "abcd" }, { title: "A" }].map((spec) =>
        invalid(change({ spec }))
      )
    ]
  },
  {
    name: "A definition is refused if its schema is not structural, or if a default or a rule does not fit it",
    given: [
      invalid(define(object({ size: {} }))),
      invalid(define(object({ size: { ...number, default: "large" } }))),
      invalid(define(object({ size: number }, withRule("self.absent > 0")))),
      invalid(define(object({ size: number }, withRule("self.size")))),
      define(object({ size: number }, withRule("self.size > 0")))
    ]
  }
]

const rules: ReadonlyArray<Situation> = [
  {
    name: "A validation rule compares two fields of a custom object",
    given: [
      define(object({ least: number, most: number }, withRule("self.least <= self.most", { fieldPath: ".least" }))),
      later(note("note", { least: 2, most: 2 })),
      invalid(note("reversed", { least: 3, most: 2 })),
      invalid(change({ spec: { most: 1 } })),
      change({ spec: { least: 1, most: 1 } })
    ]
  },
  {
    name: "A transition rule applies only to a field that had a value",
    given: [
      define(object({ size: { ...number, ...withRule("self >= oldSelf", { messageExpression: "'it shrinks'" }) } })),
      later(note("note", {})),
      change({ spec: { size: 2 } }),
      change({ spec: { size: 3 } }),
      invalid(change({ spec: { size: 2 } }))
    ]
  }
]

const ofStatus = { subresource: "status" }
const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" }
const scalable: Steps = [
  define(object({ replicas: number }), { subresources: { status: {}, scale } }),
  later(note("note", { replicas: 1 }, { status: { replicas: 9 } }))
]

const subresources: ReadonlyArray<Situation> = [
  {
    name: "Only the status subresource writes the status of a custom object, and it keeps the generation",
    given: [
      ...scalable,
      lacks("/status"),
      change({ spec: { replicas: 5 }, status: { replicas: 1 } }, ofStatus),
      has("/spec/replicas", 1),
      has("/metadata/generation", 1),
      change({ spec: { replicas: 2 }, status: { replicas: 7 } }),
      has("/status/replicas", 1),
      has("/metadata/generation", 2)
    ]
  },
  {
    name: "The scale subresource writes the replicas of a custom object",
    given: [
      ...scalable,
      change({ spec: { replicas: 4 } }, { subresource: "scale" }),
      invalid(change({ spec: { replicas: -1 } }, { subresource: "scale" })),
      has("/spec/replicas", 4)
    ]
  }
]

const apply = (fieldManager: string, spec: Fields): SessionStep =>
  change(named("note", { ...noteKind, spec }), { type: "apply", fieldManager })
const listOf = (type: string, items: Fields, rest: Fields = {}): Fields => ({
  type: "array",
  items,
  "x-kubernetes-list-type": type,
  ...rest
})

const listTypes: Situation = {
  name: "The type of a list in a custom object decides how two managers share it",
  given: [
    define(
      object({
        set: listOf("set", text),
        map: listOf("map", object({ key: text, text }, { required: ["key"] }), {
          "x-kubernetes-list-map-keys": ["key"]
        }),
        atomic: listOf("atomic", text)
      })
    ),
    later(apply("a", { set: ["a"], map: [{ key: "a" }], atomic: ["a"] })),
    apply("b", { set: ["b"], map: [{ key: "b" }] }),
    invalid(apply("c", { atomic: ["c"] })),
    invalid(change({ spec: { set: ["a", "a"] } })),
    has("/spec", { set: ["a", "b"], map: [{ key: "a" }, { key: "b" }], atomic: ["a"] }),
    apply("a", {}),
    has("/spec", { set: ["b"], map: [{ key: "b" }] })
  ]
}

export const customResources: ReadonlyArray<Situation> = [...schemas, ...rules, ...subresources, listTypes]
