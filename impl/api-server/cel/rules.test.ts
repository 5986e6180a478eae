import { expect, it } from "vitest"
import { bodyOf } from "#impl/api-server/body.ts"
import { checkRules, withRuleFailures } from "#impl/api-server/cel/rules.ts"
import { builtIn, defaulted, prepareForCreate, prepareForUpdate } from "#impl/api-server/registry.ts"
import { servedBy } from "#impl/api-server/registry/custom.ts"
import { definitions } from "#model/kinds/catalogue.ts"

const [text, int] = [{ type: "string" }, { type: "integer" }]
const object = (properties, rest) => ({ type: "object", properties, ...rest })
const list = (items, rest) => ({ type: "array", items, ...rest })
const ruled = (schema, ...rules) => ({
  ...schema,
  "x-kubernetes-validations": rules.map((rule) => (typeof rule === "string" ? { rule } : rule))
})
const textsOf = (causes) => causes.map(({ field, message }) => `${field}: ${message}`)
const failures = (spec, value, old) =>
  textsOf(withRuleFailures(object({ spec }), [], { spec: value }, old === undefined ? undefined : { spec: old }))

const schema = object({
  n: int,
  d: { type: "number" },
  s: text,
  absent: text,
  "a-b": text,
  namespace: text,
  l: list(int),
  set: list(text, { "x-kubernetes-list-type": "set" }),
  m: { type: "object", additionalProperties: int },
  o: list(object({ k: text, v: int })),
  port: { "x-kubernetes-int-or-string": true },
  t: { ...text, format: "date-time" },
  span: { ...text, format: "duration" },
  nothing: { ...text, nullable: true }
})
const value = {
  n: 3,
  d: 2,
  s: "Hello wörld",
  "a-b": "x",
  namespace: "y",
  l: [3, 1, 2],
  set: ["a", "b"],
  m: { a: 1, constructor: 2 },
  o: [{ k: "a" }],
  port: "5%",
  t: "2024-01-02T03:04:05Z",
  span: "90s",
  nothing: null
}

it.each([
  "self.n / 2 == 1 && self.d / 4.0 == 0.5 && self.n > 2.5",
  "self.a__dash__b == 'x' && self.__namespace__ == self.namespace",
  "has(self.o[0].k) && !has(self.o[0].v) && !has(self.nothing) && !has(self.m.toString) && 'constructor' in self.m",
  "self.absent == 'a' || true",
  "self.?absent.orValue('z') == 'z' && self.?s.orValue(self.absent) != '' && self.o[?0].k == optional.of('a')",
  "self.?absent.or(self.?s).optMap(x, x.size()).value() == 11",
  "self.set == ['b', 'a'] && self.l != [1, 2, 3] && size(self.set + ['a', 'c']) == 3",
  "self.m.all(k, self.m[k] > 0) && self.l.filter(x, x > 1).map(x, x * 2) == [6, 4]",
  "self.l.exists(i, v, i == 1 && v == 1) && self.m.transformMap(k, v, v + 1) == {'a': 2, 'constructor': 3}",
  String.raw`self.s.matches('(?i)^hello\\s\\pL+$') && self.s.findAll('l', 2) == ['l', 'l']`,
  "self.s.upperAscii() == 'HELLO WöRLD' && self.s.replace('l', '$&', 2) == 'He$&$&o wörld'",
  `'%d %.1f %s'.format([self.n, self.d, self.set]) == '3 2.0 ["a", "b"]'`,
  "self.l.sum() == 6 && self.l.max() == 3 && self.l.sort().isSorted() && self.l.sortBy(x, -x) == [3, 2, 1]",
  "[[1], [1, 2]].flatten().distinct() == lists.range(3).slice(1, 3) && sets.equivalent(self.l, [1, 2, 3, 3])",
  "quantity('1024') == quantity('1Ki') && quantity('500m').add(1).isGreaterThan(quantity('1')) && !isQuantity('x')",
  "type(self.port) == string ? self.port.endsWith('%') : self.port > 0",
  "self.span > duration('0') && string(self.t + self.span) == '2024-01-02T03:05:35Z'",
  "!isURL('a.b') && url('https://u@[::1]:80/?x=1').getHostname() == '::1'",
  "cidr('10.0.0.0/8').containsIP('10.1.1.1') && ip('::1').isLoopback() && !isIP('::ffff:1.2.3.4')",
  "format.dns1123Label().validate(self.s).hasValue()"
])("evaluates %s", (rule) => {
  expect(failures(ruled(schema, rule, `!(${rule})`), value)).toEqual([`spec: Invalid value: failed rule: !(${rule})`])
})

it.each([
  [{ rule: "false", message: "no" }, "spec: Invalid value: no"],
  [{ rule: "false", message: "no", messageExpression: "'got ' + string(self.n)" }, "spec: Invalid value: got 3"],
  [{ rule: "false", message: "no", messageExpression: "self.absent" }, "spec: Invalid value: no"],
  [
    { rule: "false", message: "no", reason: "FieldValueForbidden", fieldPath: ".m['a.b']" },
    "spec.m[a.b]: Forbidden: no"
  ],
  ["self.absent == ''", `spec: Invalid value: "object": no such key: absent evaluating rule: self.absent == ''`],
  ["self.port > 0", expect.stringContaining("'no such overload': call arguments did not match")]
])("reports the failure of %j", (rule, message) => {
  expect(failures(ruled(schema, rule), value)).toEqual([message])
})

it("finds oldSelf through map lists, and skips a new item", () => {
  const items = list(object({ k: text, v: ruled(int, "self >= oldSelf") }), {
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["k"]
  })
  expect(
    failures(
      items,
      [
        { k: "b", v: 4 },
        { k: "a", v: 3 },
        { k: "c", v: 0 }
      ],
      [
        { k: "a", v: 2 },
        { k: "b", v: 5 }
      ]
    )
  ).toEqual(["spec[0].v: Invalid value: 4: failed rule: self >= oldSelf"])
})

it("evaluates a rule with optionalOldSelf for a new value too", () => {
  const counter = ruled(int, { rule: "self == oldSelf.orValue(-1) + 1", optionalOldSelf: true })
  expect([[0], [1], [2, 1], [1, 1]].map(([now, old]) => failures(counter, now, old).length)).toEqual([0, 1, 0, 1])
})

it("lets an update keep a value that fails a rule", () => {
  const small = ruled(int, "self < 5")
  const spec = object({ a: small, l: list(small), other: int })
  expect(failures(spec, { a: 7, l: [7], other: 1 }, { a: 7, l: [7] })).toEqual([])
  expect(failures(spec, { a: 8, l: [7, 1] }, { a: 7, l: [7] })).toHaveLength(2)
})

it.each([
  [ruled(int, "self =="), "Syntax error"],
  [ruled(int, "other > 1"), "undeclared reference to 'other'"],
  [ruled(text, "self.startWith('a')"), "undeclared reference to 'startWith'"],
  [ruled(text, "self.matches('(')"), "missing closing )"],
  [ruled(schema, "has(self.o[0].kk)"), "undefined field 'kk'"],
  [ruled(schema, "self.n == self.s"), "found no matching overload for '_==_'"],
  [ruled({ ...int, default: 0 }, "self > 0"), "s.default: Invalid value: 0"],
  [ruled(int, "1"), "must evaluate to a bool"],
  [ruled(int, { rule: "true", messageExpression: "(" }), "messageExpression compilation failed"],
  [ruled(schema, { rule: "true", fieldPath: ".z" }), "must be a valid path"],
  [ruled(int, { rule: "true", optionalOldSelf: true }), "may not be set if oldSelf is not used"],
  [list(ruled(int, "self == oldSelf")), "oldSelf cannot be used on the uncorrelatable portion of the schema within s"]
])("rejects the rules of %j", (given, message) => {
  expect(textsOf(checkRules({ schema: given, field: "s" }))).toEqual([expect.stringContaining(message)])
})

const definitionOf = (spec) => ({
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Cluster",
    names: { kind: "Widget", plural: "widgets" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: object({ spec }) } }]
  }
})
const create = (served, body) => prepareForCreate(served, defaulted(served, bodyOf(served.kind, body).object), 0)
const metadata = { name: "one", uid: "u", generation: 1, resourceVersion: "1" }

it("checks the rules of a definition, and then of its objects", () => {
  expect(create(builtIn(definitions), definitionOf(ruled(text, "self =="))).status.message).toContain("Syntax error")
  expect(create(builtIn(definitions), definitionOf(list(ruled(text, null)))).status.message).toContain(
    "rule is not specified"
  )
  const widgets = servedBy(definitionOf(ruled(text, { rule: "self == oldSelf", message: "immutable" })))
  const { object: stored } = create(widgets, { metadata, spec: "a" })
  expect(prepareForUpdate(widgets, stored, { ...stored, spec: "b" }, undefined, 0).status.message).toBe(
    'Widget.example.com "one" is invalid: spec: Invalid value: "b": immutable'
  )
  expect(create(widgets, { metadata, spec: 1 }).status.message).toContain("some validation rules were not checked")
})
