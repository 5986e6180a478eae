/** Sessions about CustomResourceDefinitions and their objects. */
import * as fc from "fast-check"
import {
  after, create, type Fields, held, inAnyOrder, inStages, invalid, jsonPatch, kept, named, ownerReference, patch,
  released, remove, type Sessions, strategic, update
} from "#harness/generate/sessions/steps.ts"

const [definitions, notes] = ["customresourcedefinitions", "notes.example.org"]
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }
const definition = (plural: string, kind: string, version: Fields = {}) => create(definitions,
  named(`${plural}.example.org`, { spec: { group: "example.org", scope: "Namespaced", names: { kind, plural },
    versions: [{ name: "v1", served: true, storage: true, schema, ...version }] } }))
const defined = fc.constantFrom<Fields>({}, { subresources: { status: {} } })
  .map((version) => definition("notes", "Note", version))
const note = (name: string, metadata: Fields = {}, options: Fields = {}) =>
  kept(name, create(notes, named(name, { spec: { text: name } }, metadata), options))
const ownedBy = (owner: string, blockOwnerDeletion = true): Fields => ownerReference(owner, { blockOwnerDeletion })
const inForeground = { propagationPolicy: "Foreground" }

export const customSessions: Sessions = {
  "open.writes": () => defined.chain((made) => inAnyOrder([made, after(500, note("first"))], [
    patch(notes, "first", { spec: { text: "changed" } }), patch(notes, "first", { metadata: { labels: { a: "b" } } }),
    patch(notes, "first", { status: { isRead: true } }, { subresource: "status" }), invalid(create(notes, {})),
    invalid(patch(notes, "first", {}, strategic)), invalid(update(notes, "first", named("first"))),
    invalid(patch(notes, "first", [{ op: "replace", path: "", value: null }], jsonPatch)),
    create("roles", named("system:reader")), create("ingresses", named("plain", { spec: { defaultBackend: {
      service: { name: "web", port: { number: 80 } } } } }))])),
  /** The second definition asks for the same kind. It is established only when the first is gone. */
  "open.definitionLife": () => defined.chain((made) => inStages(
    [made, after(500, note("held", held)), definition("memos", "Note"),
      after(500, create("memos.example.org", named("early")))],
    [remove(definitions, notes), after(500, note("late"))], [patch(notes, "held", released)],
    [remove(definitions, "memos.example.org")])),
  "open.heldInNamespace": () => defined.chain((made) => inStages(
    [made, create("namespaces", named("noted")), after(500, note("held", held, { namespace: "noted" }))],
    [remove("namespaces", "noted")], [after(5_000, patch(notes, "held", released, { namespace: "noted" }))])),
  /** The garbage collector edits the references of custom objects, which take no strategic merge patch. */
  "open.owners": () => fc.tuple(defined, fc.constantFrom("Orphan", "Foreground")).chain(([made, propagationPolicy]) =>
    inStages([made, after(500, note("root")), note("other"),
      note("branch", { ownerReferences: [ownedBy("root")] }),
      note("twig", { ownerReferences: [ownedBy("branch"), ownedBy("other", false)] }),
      note("leaf", { ownerReferences: [ownedBy("twig")], ...held })],
    [remove(notes, "twig", inForeground)], [remove(notes, "root", { propagationPolicy })],
    [patch(notes, "leaf", released)])),
  /** Without a path to a selector, the scale subresource does not tell the autoscaler which pods to measure. */
  "autoscaler.customTarget": () => inStages(
    [definition("notes", "Note", { subresources: { scale:
      { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" } } }),
    after(500, create(notes, named("scaled", { spec: { replicas: 1 } })))],
    [{ apiVersion: "example.org/v1", kind: "Note" }, { apiVersion: "v1", kind: "ReplicationController" },
      { kind: "ReplicationController" }].map((kind, i) => create("horizontalpodautoscalers",
      named(`custom-${i}`, { spec: { maxReplicas: 2, scaleTargetRef: { ...kind, name: "scaled" } } }))))
}
