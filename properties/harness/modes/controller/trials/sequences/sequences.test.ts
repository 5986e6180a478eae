import { expect, it } from "vitest"
import { validateValue } from "#model/objects/custom-schema.ts"
import { withRequiredFields } from "#harness/modes/controller/trials/samples.ts"
import { combinedSequences, editablesOf, fieldSequences } from "#harness/modes/controller/trials/sequences/edits.ts"
import { referencedBy, withChangedData } from "#harness/modes/controller/trials/sequences/references.ts"
import { neighbourSequences, takenNameSequences } from "#harness/modes/controller/trials/sequences/situations.ts"
import { groupSequences, withLoneFieldsEarly } from "#harness/modes/controller/trials/sequences/groups.ts"
import { openingSequences } from "#harness/modes/controller/trials/sequences/openings.ts"
import { objectFor, selectedBy } from "#harness/modes/controller/trials/sequences/sought-objects.ts"
import { soughtIn } from "#harness/modes/controller/trials/sought.ts"

const text = { type: "string" }
const struct = (properties, required = []) => ({ type: "object", properties, required })
const quantities = { type: "object", additionalProperties: { "x-kubernetes-int-or-string": true } }
const spec = struct(
  {
    replicas: { type: "integer", minimum: 0, maximum: 5 },
    shards: { type: "integer", maximum: 10_000 },
    mode: { ...text, enum: ["fast", "safe", "off"] },
    code: { ...text, pattern: "^[A-Z]{3}-[0-9]$" },
    engine: { ...text, description: "The engine. This field is immutable." },
    resources: struct({ limits: quantities, requests: quantities }),
    backup: struct({ enabled: { type: "boolean" }, schedule: text, bucket: text }, ["bucket"]),
    users: { type: "array", items: struct({ name: text, secretRef: struct({ name: text, key: text }) }, ["name"]) },
    free: { type: "object", "x-kubernetes-preserve-unknown-fields": true }
  },
  ["replicas"]
)
const schema = struct({ spec }, ["spec"])
const definition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "stores.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Store", plural: "stores" },
    versions: [{ name: "v1", served: true, schema: { openAPIV3Schema: schema } }]
  }
}
const store = (given) => ({
  apiVersion: "example.com/v1",
  kind: "Store",
  metadata: { name: "a", namespace: "shop" },
  spec: given
})
const sample = store({ replicas: 2, mode: "fast", free: { depth: 3 } })
const application = { objects: [definition] }
const material = { application, samples: [sample], supportsFor: (version) => referencedBy(version, "default") }
const editables = editablesOf([sample], material)
const sequencesOf = (path) =>
  fieldSequences(
    material,
    editables.find(({ field }) => field.path === path),
    0
  )
const versionsIn = (sequences) =>
  sequences.flatMap(({ edit, steps }) => edit.creations.map((at) => steps[at].objects[0]))
const valuesOf = (key, path = `spec.${key}`) => versionsIn(sequencesOf(path)).map((version) => version.spec[key])

it("generates only objects that the schema allows", () => {
  const listed = editables.flatMap((editable) => fieldSequences(material, editable, 0))
  const versions = versionsIn([...listed, ...combinedSequences(material, editables, { count: 50, seed: 1 })])
  expect(versions.length).toBeGreaterThan(100)
  expect(versions.flatMap((version) => validateValue(spec, version.spec))).toEqual([])
})

it("sets, changes and omits a field, and tries its bounds", () => {
  expect(new Set(valuesOf("replicas"))).toEqual(new Set([3, 1, 0, 5]))
  expect(new Set(valuesOf("mode"))).toEqual(new Set(["safe", "off", undefined]))
  expect(Math.max(...valuesOf("shards"))).toBeLessThan(10)
  expect(valuesOf("code")[0]).toMatch(/^[A-Z]{3}-\d$/)
  expect(valuesOf("free", "spec.free.depth")[0]).toEqual({ depth: 4 })
})

it("edits one of Kubernetes' types as a whole, and switches a struct on for its fields", () => {
  expect(valuesOf("resources")[0]).toMatchObject({ requests: { cpu: "100m" } })
  expect(editables.filter(({ field }) => field.path.startsWith("spec.resources."))).toEqual([])
  expect(valuesOf("backup", "spec.backup.schedule")[0]).toEqual({
    enabled: true,
    bucket: "alpha",
    schedule: "0 3 * * *"
  })
})

it("edits to a spec only after it was created, and only creates an immutable field", () => {
  const specs = (path) => sequencesOf(path)[0].steps.map((step) => step.objects?.[0].spec.replicas ?? step.type)
  expect(specs("spec.replicas")).toEqual(["delete", 3, 2, 3])
  expect(specs("spec.engine")).toEqual(["delete", 2, "delete"])
})

it("makes up what a spec names, with its key, but not an output or the absent name", () => {
  const users = [{ secretRef: { name: "login", key: "pin" } }, { secretRef: { name: "absent" } }]
  const [secret, ...others] = referencedBy(store({ users, targetSecretName: "made" }), "default")
  expect({ secret, others }).toMatchObject({ secret: { metadata: { name: "login", namespace: "shop" } }, others: [] })
  expect(withChangedData(secret).data.pin).not.toBe(secret.data.pin)
})

it("completes a scaffolded sample, and leaves a whole one as it is", () => {
  expect(withRequiredFields(store(null), application).spec).toEqual({ replicas: 2 })
  expect(withRequiredFields(sample, application)).toBe(sample)
})

it("finds the references and the children's names of a kind without a spec", () => {
  const { spec: _spec, ...bare } = sample
  const flat = { ...bare, account: "robot", namespaces: ["web"] }
  expect(referencedBy(flat, "default")).toMatchObject([{ kind: "Namespace", metadata: { name: "web" } }])
  const [{ steps }] = neighbourSequences(material, { sample: flat, edited: flat, needed: [], childNames: ["robot"] })
  expect(steps[0].objects[0].account).toBe("robotsecond")
})

it("takes a child's name with an object that has no owner, and frees it only after a reported conflict", () => {
  const metadata = { name: "a", namespace: "shop" }
  const child = { apiVersion: "v1", kind: "ConfigMap", metadata: { ...metadata, uid: "1", ownerReferences: [{}] } }
  const [{ ifReported, steps }] = takenNameSequences(material, { sample, version: sample, supports: [] }, child)
  expect(steps[1].objects).toEqual([{ ...child, metadata }])
  expect([steps, ifReported.sequence.steps].map((all) => all[ifReported.after + 1].target.kind)).toEqual([
    "Store",
    "ConfigMap"
  ])
})

it("edits every field in a few groups, none with a field and its parent", () => {
  const groups = groupSequences(material, editables)
  const paths = groups.map(({ edit }) => edit.paths)
  expect(groups.length).toBeLessThan(editables.length / 2)
  expect(paths.flat()).toEqual(expect.arrayContaining(["spec.mode", "spec.code", "spec.backup.schedule"]))
  expect(paths.filter((own) => own.includes("spec.backup") && own.includes("spec.backup.bucket"))).toEqual([])
  expect(groups[0].halves().flatMap(({ edit }) => edit.paths)).toEqual(paths[0])
  expect(versionsIn(groups).flatMap((version) => validateValue(spec, version.spec))).toEqual([])
})

it("plays a field that is in no group right after the groups", () => {
  const [group] = groupSequences(material, editables)
  const listed = editables.flatMap((editable) => fieldSequences(material, editable, 50))
  const early = withLoneFieldsEarly(listed, [group]).filter(({ rank }) => rank < 50)
  const paths = [group, ...early].flatMap(({ edit }) => edit.paths)
  expect(paths.toSorted()).toEqual([...new Set(listed.map(({ edit }) => edit.paths[0]))].toSorted())
})

it("tries the annotations and the constants of the source", () => {
  const hints = { annotations: { "example.com/debug": ["verbose"] }, constants: { shards: [7], code: ["invalid"] } }
  const hinted = editablesOf([sample], { ...material, hints })
  const firstOf = (path) =>
    versionsIn(
      fieldSequences(
        material,
        hinted.find(({ field }) => field.path === path),
        0
      )
    )[0]
  expect(firstOf("metadata.annotations.example.com/debug").metadata.annotations).toEqual({
    "example.com/debug": "verbose"
  })
  expect(firstOf("spec.shards").spec.shards).toBe(7)
  expect(firstOf("spec.code").spec.code).not.toBe("invalid")
})

it("makes up what a selector matches, of the kinds that the controller reads, and what an error misses", () => {
  const nodeSelector = {
    matchLabels: { a: "" },
    matchExpressions: [
      { key: "b", operator: "In", values: ["x", "y"] },
      { key: "c", operator: "DoesNotExist" }
    ]
  }
  const selecting = store({ nodeSelector, podSelector: { d: "e" }, selector: { matchLabels: { f: "g" } } })
  const resources = { read: new Set(["nodes", "secrets"]), created: new Set(["secrets"]) }
  const sought = [...selectedBy(selecting, "default", resources), ...soughtIn('Secret \\"license\\" not found', "shop")]
  expect(
    sought.map((one) => objectFor(one, application)).map(({ kind, metadata }) => [kind, metadata.labels ?? metadata])
  ).toEqual([
    ["Node", { a: "", b: "x" }],
    ["Node", { f: "g" }],
    ["Secret", { name: "license", namespace: "shop" }]
  ])
})

it.each([
  [{ default: "10Gi" }, ["11Gi"]],
  [{}, ["2Gi", "3Gi"]]
])("begins by scaling, by enlarging a volume with %j, and by toggling", (given, sizes) => {
  const properties = { replicas: spec.properties.replicas, backup: spec.properties.backup }
  const own = struct({ ...properties, storage: { ...text, ...given }, paused: { type: "boolean" } })
  const versions = [{ name: "v1", served: true, schema: { openAPIV3Schema: struct({ spec: own }) } }]
  const objects = [{ ...definition, spec: { ...definition.spec, versions } }]
  const other = { ...material, application: { objects } }
  const openings = openingSequences(other, editablesOf([store({ replicas: 2 })], other))
  expect(
    openings.flatMap(({ edit, steps }) => edit.creations.map((index) => steps[index].objects[0].spec))
  ).toMatchObject([{ replicas: 3 }, ...sizes.map((storage) => ({ storage })), { backup: { enabled: true } }])
})
