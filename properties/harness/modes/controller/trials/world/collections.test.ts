import { expect, it } from "vitest"
import { Collections } from "#harness/modes/controller/trials/world/collections.ts"

const open = (dialect = {}, headers = {}) => {
  const stored = new Map()
  let ids = 0
  const onChange = ({ content, path }, isDeleted) => (isDeleted ? stored.delete(path) : stored.set(path, content))
  const collections = new Collections({ ...dialect, newId: () => String(++ids), onChange })
  const send = (method, target, json) => {
    const { pathname: path, searchParams: query } = new URL(target, "http://example.com")
    return collections.answer({ method, path, query, headers, body: Buffer.from(JSON.stringify(json) ?? "") })
  }
  return { send, stored }
}

it("remembers an item, and finds it by its id, its name and a query", () => {
  const { send, stored } = open()
  expect([send("GET", "/users").body, send("GET", "/users/ann").status]).toEqual([[], 404])
  expect(send("POST", "/users", { name: "ann" })).toMatchObject({ status: 201, body: { id: "1", user_id: "1" } })
  send("PATCH", "/users/ann", { role: "admin" })
  expect(send("GET", "/users/1").body).toMatchObject({ name: "ann", role: "admin" })
  expect(["name=ann", "name=bob", "page=2"].map((query) => send("GET", `/users?${query}`).body.length)).toEqual([
    1, 0, 0
  ])
  send("PUT", "/users/1/keys/main", { bits: 1 })
  expect([...stored.keys()]).toEqual(["/users/1", "/users/1/keys/main"])
  expect([send("DELETE", "/users/1").status, send("DELETE", "/users/1").status, stored.size]).toEqual([204, 404, 0])
})

it("refuses an id that is taken", () => {
  const { send } = open()
  expect([0, 1].map(() => send("POST", "/clients", { client_id: "a" }).status)).toEqual([201, 409])
})

it("takes neither an action nor a setting for a resource", () => {
  const { send, stored } = open()
  for (const path of ["/reload", "/v1/events", "/status"]) expect(send("POST", path, { a: 1 }).status).toBe(200)
  send("PUT", "/config", { a: 1 })
  expect([send("GET", "/config").body, send("GET", "/health").body, stored.size]).toEqual([{ a: 1 }, {}, 0])
})

it("speaks the other dialects", () => {
  const { send } = open({ wrapsLists: true, hasNumericIds: true })
  send("POST", "/teams", {})
  expect(send("GET", "/teams").body).toMatchObject({ items: [{ id: 1 }], teams: [{ id: 1 }] })
})

it("finds an item by its id without its owner, and by the field that is named after its collection", () => {
  const { send, stored } = open()
  send("POST", "/owners/ann/realms", { realm: "shop" })
  const paths = ["/realms/1", "/owners/ann/realms/shop", "/teams/1", "/owners/ann/realms/other"]
  expect(paths.map((path) => send("GET", path).status)).toEqual([200, 200, 404, 404])
  expect([send("DELETE", "/realms/1").status, stored.size]).toEqual([204, 0])
})

it("issues a token for an OAuth grant only", () => {
  const { send } = open()
  expect(send("POST", "/oauth/token", { grant_type: "password" }).body).toMatchObject({ token_type: "Bearer" })
  expect(send("POST", "/oauth/token", { other: "password" }).body).toEqual({})
})

it("speaks JSON:API to a client that asks for it, with one item on a page unless the client gives a size", () => {
  const { send, stored } = open({ wrapsLists: true }, { accept: "application/vnd.api+json" })
  const create = (name) => send("POST", "/pools", { data: { type: "pools", attributes: { name } } }).body
  expect(["a", "b"].map(create)[0]).toMatchObject({ data: { type: "pools", id: "1", attributes: { name: "a" } } })
  expect([...stored.values()]).toEqual([{ name: "a" }, { name: "b" }])
  const pages = ["", "page[number]=2", "page[size]=10"].map((query) => send("GET", `/pools?${query}`).body)
  expect(pages.map(({ data }) => data.map(({ attributes }) => attributes.name))).toEqual([["a"], ["b"], ["a", "b"]])
  expect(pages.map(({ meta }) => meta.pagination["next-page"])).toEqual([2, null, null])
  expect(send("GET", "/pools/9")).toMatchObject({ status: 404, body: { errors: [{ status: "404" }] } })
})
