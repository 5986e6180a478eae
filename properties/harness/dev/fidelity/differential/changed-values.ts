/** The values that the differential test gives a field: absent, empty, at a boundary, or in any format of the API. */
import * as fc from "fast-check"
import { resolved } from "#model/objects/zero-values.ts"
import { type FieldSchema, typeNameOf, validValue } from "#harness/dev/fidelity/differential/valid-values.ts"

const texts = [
  "a",
  "main",
  "data",
  "app",
  "Wrong",
  "a b",
  " a",
  "-a",
  "a-",
  "1a",
  "a_b",
  "a.b",
  "a/b",
  "a/b/c",
  "a=b",
  "é",
  "/a",
  "../a",
  "..a",
  "/a/..",
  ".",
  "80",
  "a%",
  "*.a.b",
  "10.0.0.1",
  "example.com/a",
  "kubernetes.io/a",
  ...[16, 53, 63, 64, 253, 254].map((length) => "a".repeat(length))
]
const integers = [
  -(2 ** 31),
  -1,
  0,
  1,
  2,
  31,
  100,
  101,
  255,
  256,
  511,
  512,
  599,
  600,
  1801,
  3601,
  30_001,
  65_535,
  65_536,
  86_401,
  100_001,
  2 ** 31 - 1,
  2 ** 31,
  2 ** 32 + 1
]
const quantities = ["0", "-1", "1", "100m", "0.1m", "1.5", "2Mi", "3Mi", "2Gi", "1e3", "1GB", " 1", "Mi", 2]
const shares = [-1, 0, 1, 65_535, 65_536, 2 ** 31, "0%", "50%", "100%", "101%", "-1%", "1", "http", "HTTP", "a--b"]
const resourceNames = [
  "cpu",
  "memory",
  "storage",
  "ephemeral-storage",
  "hugepages-2Mi",
  "example.com/gpu",
  "gpu",
  "a b"
]
const wellKnownKeys = [
  "beta.kubernetes.io/os",
  "node-role.kubernetes.io/master",
  "kubernetes.io/ingress.class",
  "controller.kubernetes.io/pod-deletion-cost",
  "seccomp.security.alpha.kubernetes.io/pod",
  "container.apparmor.security.beta.kubernetes.io/main",
  "volume.beta.kubernetes.io/storage-class",
  "service.beta.kubernetes.io/load-balancer-source-ranges",
  "service.kubernetes.io/topology-aware-hints"
]

/** Valid and nearly valid strings, for the fields whose format or values the schemas do not give. */
const formats: ReadonlyArray<{ readonly fields: RegExp; readonly values: ReadonlyArray<string> }> = [
  {
    fields: /IPs?$|^ip$|^nameservers$/,
    values: ["None", "10.96.0.9", "010.0.0.1", "127.0.0.1", "0.0.0.0", "2001:db8::1", "2001:DB8::1", "::ffff:1.2.3.4"]
  },
  {
    fields: /^cidr$|^except$|Ranges$/,
    values: ["10.0.0.0/8", "10.1.0.0/16", "10.1.0.1/16", "10.0.0.0/33", " 10.1.0.0/16", "2001:DB8::/64"]
  },
  {
    fields: /^fieldPath$/,
    values: [
      "spec.nodeName",
      "spec.nodename",
      "metadata.labels",
      "metadata.labels['a']",
      "metadata.annotations['a b']",
      "status.phase",
      "spec.host",
      ".colour"
    ]
  },
  { fields: /^resource(Name)?$/, values: ["memory", "requests.memory", "limits.hugepages-2Mi", "limits.gpu"] },
  { fields: /^schedule$/, values: ["@daily", "@every 1h", "* * * *", "60 * * * *", "0 0 * * 7", "TZ=UTC 0 * * * *"] },
  { fields: /^timeZone$/, values: ["UTC", "Local", "PST", "EST", "Europe/Paris", "europe/paris", "Asia/Kolkata"] },
  { fields: /^operator$/, values: ["In", "NotIn", "Exists", "Gt"] },
  { fields: /^key$|Keys?$/, values: wellKnownKeys },
  {
    fields: /Policy$/,
    values: ["Always", "Never", "OnFailure", "RestartContainer", "Min", "File", "Delete", "Recursive"]
  },
  { fields: /^type$/, values: ["Pods", "Object", "Utilization", "Value", "string", "integer", "array", "object"] },
  { fields: /^x-kubernetes|^scope$/, values: ["atomic", "set", "map", "granular", "Cluster", "Namespace"] },
  { fields: /^rule$|Expression$|^pattern$/, values: ["self == oldSelf", "'a'", "self.absent", "1 +", "(", "^a+$"] },
  { fields: /Indexes$/, values: ["0", "0-2", "2,1", "0-3"] }
]

const strings = (name: string, schema: FieldSchema): fc.Arbitrary<string> => {
  const specific = schema.enum ?? formats.find(({ fields }) => fields.test(name))?.values ?? texts
  return fc.oneof(fc.constantFrom(...texts), fc.constantFrom(...specific))
}

const maps = (name: string, values: FieldSchema): fc.Arbitrary<unknown> => {
  const keys = typeNameOf(values) === "Quantity" ? resourceNames : ["", ...texts, ...wellKnownKeys]
  return fc.tuple(fc.constantFrom(...keys), presentValues(name, values)).map(([key, value]) => ({ [key]: value }))
}

const presentValues = (name: string, field: FieldSchema): fc.Arbitrary<unknown> => {
  const schema: FieldSchema = resolved(field)
  if (typeNameOf(field) === "Quantity") return fc.constantFrom(...quantities)
  if (typeNameOf(field) === "IntOrString") return fc.constantFrom(...shares)
  if (schema.additionalProperties !== undefined) return maps(name, schema.additionalProperties)
  switch (schema.type) {
    case "string":
      return strings(name, schema)
    case "integer":
    case "number":
      return fc.constantFrom(...integers)
    case "boolean":
      return fc.boolean()
    case "object":
      return fc.constantFrom({}, validValue(field))
    case "array":
      return fc
        .tuple(presentValues(name, schema.items!), fc.constantFrom(1, 1, 1, 2, 4))
        .map(([item, length]) => Array.from({ length }, () => item))
    default:
      return fc.constantFrom(true, 1, "a", ["a"], {}, { type: "string" })
  }
}

const emptyValues: Readonly<Record<string, unknown>> = { array: [], object: {}, integer: 0, number: 0, boolean: false }

/** Undefined stands for an absent field. */
export const changedValues = (name: string, field: FieldSchema): fc.Arbitrary<unknown> =>
  fc.oneof(
    { weight: 1, arbitrary: fc.constant(undefined) },
    { weight: 2, arbitrary: fc.constant(emptyValues[resolved(field).type ?? ""] ?? "") },
    { weight: 9, arbitrary: presentValues(name, field) }
  )
