/** Copies of a Secret's values are masked, and ordinary text is not. */
import { expect, it } from "vitest"
import { KnownSecrets } from "#harness/secrets/known-secrets.ts"

const password = 'canary"4711'
const known = new KnownSecrets()
const stringData = {
  user: "admin",
  host: "orders-db",
  type: "broker",
  tls: "true",
  key: "first-line-of-the-key\nsecond-line-of-the-key"
}
known.add({ kind: "Secret", metadata: {}, data: { password: btoa(password) }, stringData })
known.addNamesOf({ kind: "Service", metadata: { name: "orders-db" } })
known.addNamesOf({ apiVersion: "broker.io/v1", kind: "Queue", metadata: { name: "a" } })

it.each([
  [`db://admin:${password}@orders-db`, "db://(hidden):(hidden)@orders-db"],
  [btoa(password), "(hidden)"],
  [JSON.stringify(password), '"(hidden)"'],
  [`[${Buffer.from(password).join(" ")}]`, "[(hidden)]"],
  ["second-line-of-the-key", "(hidden)"],
  ["is first-line-o…", "is (hidden)…"],
  ["queues.admin.com runs broker:3", "queues.admin.com runs broker:3"],
  ["the administrator of admin-0 is true to the first", "the administrator of admin-0 is true to the first"]
])("masks %s", (text, masked) => {
  expect(known.mask(text)).toBe(masked)
})

it("masks an ordinary word only in the text of a user's program", () => {
  expect(known.maskAll({ role: "admin", log: ["as admin"], env: [{ value: password }] })).toEqual({
    role: "admin",
    log: ["as (hidden)"],
    env: [{ value: "(hidden)" }]
  })
})

it.each([
  ["Go's JSON", String.raw`"db://a:pass-1\u0026b=\"it's\""`],
  ["Go's JSON inside JSON", String.raw`"db://a:pass-1\\u0026b=\\\"it's\\\""`],
  ["the single quotes of YAML", `'db://a:pass-1&b="it''s"'`],
  ["the single quotes of a shell", String.raw`'db://a:pass-1&b="it'\''s"'`]
])("masks a value in %s", (_, quoted) => {
  const secrets = new KnownSecrets()
  secrets.addValue(`db://a:pass-1&b="it's"`)
  expect(secrets.mask(quoted)).not.toContain("pass-1")
})

it("masks a Secret of the largest size that repeats one character, also in a longer or a cut copy", () => {
  const value = "a".repeat(2 ** 20)
  const secrets = new KnownSecrets()
  secrets.addValue(value)
  expect(secrets.mask(`${value}aaa, ${value.slice(1)}…, aaaa.`)).toBe("(hidden), (hidden)…, aaaa.")
})

it.each([
  ["postgres://shop:p%40ss-4711@db:5432/shop", "p@ss-4711"],
  ["shop:pass-4711@tcp(db:3306)/shop", "pass-4711"],
  ["Server=db;Password=pass-4711;Encrypt=true", "pass-4711"],
  ["https://example.com/hook?user=shop&token=pass-4711&a=b", "pass-4711"],
  ['{"auths":{"example.com":{"password":"pass 4711"}}}', "pass 4711"],
  ["Bearer pass-4711", "pass-4711"]
])("masks the password inside %s", (value, inner) => {
  const secrets = new KnownSecrets()
  secrets.addValue(value)
  expect(secrets.maskCertain(`shop has ${inner}.`)).toBe("shop has (hidden).")
})

it("does not take a setting inside a file, a certificate or a part of a name for a certain copy", () => {
  const certificate = "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIU\n-----END CERTIFICATE-----"
  const secrets = new KnownSecrets()
  const values = { "values.yaml": "pullPolicy: IfNotPresent\n", "ca.crt": certificate, database: "shop-orders" }
  secrets.add({ kind: "Secret", metadata: {}, stringData: values })
  secrets.addNamesOf({ metadata: { name: "shop-orders-db" } })
  const text = `IfNotPresent ${btoa(certificate)} shop-orders-db`
  expect(secrets.maskCertain(text)).toBe(text)
})
