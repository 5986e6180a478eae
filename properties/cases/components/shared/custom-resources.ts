/** A custom resource of a case. An outcome cannot count its objects, and so names what depends on them. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { after, create, type Fields, get, kept, named, type Steps } from "#harness/generate/sessions/steps.ts"
import { failing } from "#properties/cases/components/shared/request-faults.ts"
import { own } from "#properties/cases/objects.ts"

export const definitions = "customresourcedefinitions"
const plural = own("notes")
const group = own("notes.plimsoll.test")
export const notes = `${plural}.${group}`
export const noteKind = { apiVersion: `${group}/v1`, kind: "Note" }

/** Kubernetes' controllers read the discovery documents every 30 s. */
export const discovered_ms = 35_000

const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }

export const defineNotes = (version: Fields = {}): SessionStep => {
  const versions = [{ name: "v1", served: true, storage: true, schema, ...version }]
  const spec = { group, scope: "Namespaced", names: { plural, kind: noteKind.kind }, versions }
  return create(definitions, named(notes, { spec }))
}

/** The controllers know the resource after these steps. */
export const knownNotes = (version: Fields = {}): Steps => [
  defineNotes(version),
  after(discovered_ms, get(definitions, notes))
]

/** The resource is discovered, and its cache cannot be filled for two minutes. */
export const unlistedNotes = (["list", "watch"] as const).map((verb) => failing(verb, notes, { duration_ms: 120_000 }))

export const note = (name: string, metadata: Fields = {}, rest: Fields = {}): SessionStep =>
  kept(name, create(notes, named(name, rest, metadata)))
