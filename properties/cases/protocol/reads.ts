/** The cases of lists, selectors, pages and watches. */
import type { ApiServerRequirement } from "#model/steps/api-server.ts"
import type { Demands, Exchange, ProtocolSituation, Reading } from "#properties/cases/protocol/case.ts"
import {
  answered,
  created,
  deleted,
  get,
  kept,
  lease,
  leases,
  merge,
  named,
  noNode,
  patched,
  pod,
  pods,
  post,
  refused,
  remove,
  versionOf
} from "#properties/cases/protocol/requests.ts"

const made = (name: string, labels: object = {}): Exchange => created(kept(name, post(leases, lease(name, { labels }))))
const changed = (name: string, change: object = { spec: { holderIdentity: "second" } }): Exchange =>
  patched(kept("changed", merge(`${leases}/${name}`, change)))
const items = (...names: ReadonlyArray<string>): object => ({ items: names.map((name) => named(name)) })
const listed = (query: string, requirement: ApiServerRequirement, has: Demands, keep = "list"): Exchange =>
  answered(kept(keep, get(`${leases}?${query}`)), requirement, 200, has)
const selects = (selector: string, ...names: ReadonlyArray<string>): Exchange =>
  listed(`labelSelector=${encodeURIComponent(selector)}`, "api.select/labels", { "api.select/labels": items(...names) })

export const lists: ReadonlyArray<ProtocolSituation> = [
  {
    name: "A list has the current objects in order",
    checks: [
      listed("", "api.list/items", {
        "api.list/items": { kind: "LeaseList", apiVersion: "coordination.k8s.io/v1", items: [] }
      }),
      ...["b", "gone", "a-1", "a"].map((name) => made(name)),
      deleted(remove(`${leases}/gone`)),
      listed("", "api.list/items", {
        "api.list/current": { items: [{}, {}, {}] },
        "api.list/order": items("a", "a-1", "b"),
        "api.list/version": { metadata: { resourceVersion: { $above: versionOf("a") } } }
      })
    ]
  },
  {
    name: "A list is at least as new as its resourceVersion, or exactly as new",
    checks: [
      made("a"),
      made("b"),
      listed(`resourceVersion=${versionOf("b")}`, "api.list/recent", { "api.list/recent": items("a", "b") }),
      listed(`resourceVersion=${versionOf("a")}&resourceVersionMatch=Exact`, "api.list/exact", {
        "api.list/exact": { ...items("a"), metadata: { resourceVersion: versionOf("a") } }
      })
    ]
  },
  {
    name: "A list for a resourceVersion of the future times out",
    checks: [
      refused(get(`${leases}?resourceVersion=1000000000000000`), "api.list/future", 504, {
        "api.list/future": { details: { causes: [{ reason: "ResourceVersionTooLarge" }] } }
      })
    ]
  },
  {
    name: "A label selector filters a list",
    checks: [
      made("a", { tier: "web", track: "stable" }),
      made("b", { tier: "db" }),
      made("c"),
      selects("tier", "a", "b"),
      selects("!tier", "c"),
      selects("tier=web", "a"),
      selects("tier!=web", "b", "c"),
      selects("tier in (web,db)", "a", "b"),
      selects("tier notin (db)", "a", "c"),
      selects("tier,track!=stable", "b"),
      refused(get(`${leases}?labelSelector=${encodeURIComponent("tier in web")}`), "api.select/invalid", 400)
    ]
  },
  {
    name: "A field selector filters a list",
    checks: [
      created(post(pods, pod("bound", { nodeName: noNode }))),
      created(post(pods, pod("free"))),
      ...Object.entries({
        [`spec.nodeName=${noNode}`]: "bound",
        "spec.nodeName=": "free",
        "metadata.name!=bound,status.phase=Pending": "free"
      }).map(([selector, name]) =>
        answered(get(`${pods}?fieldSelector=${selector}`), "api.select/fields", 200, {
          "api.select/fields": items(name)
        })
      ),
      refused(get(`${pods}?fieldSelector=spec.priority=0`), "api.select/invalid", 400)
    ]
  },
  {
    name: "All pages of a list show the state of the first",
    checks: [
      ...["a", "b", "c", "d"].map((name) => made(name)),
      listed(
        "limit=2",
        "api.page/limit",
        { "api.page/limit": items("a", "b"), "api.page/token": { metadata: { continue: { $matches: "." } } } },
        "page"
      ),
      changed("c"),
      deleted(remove(`${leases}/d`)),
      made("e"),
      listed("limit=3&continue={{page.metadata.continue}}", "api.page/next", {
        "api.page/next": { items: { $includes: [named("c")], $not: { $includes: [named("b")] } } },
        "api.page/snapshot": {
          metadata: { resourceVersion: versionOf("page") },
          items: [named("c", { resourceVersion: versionOf("c") }), named("d")]
        },
        "api.page/token": { metadata: { continue: { $anyOf: [null, ""] } } }
      }),
      refused(get(`${leases}?limit=2&continue=malformed`), "api.page/invalid", 400)
    ]
  }
]

const watched = (query: string): Exchange =>
  answered(kept("watch", get(`${leases}?watch=true${query}`)), "api.watch/stream", 200)
const after = (name: string): string => `&resourceVersion=${versionOf(name)}`
const event = (type: string, name: string, metadata = {}): object => ({ type, object: named(name, metadata) })
const delivers = (requirement: ApiServerRequirement, events: ReadonlyArray<object>, more: Demands = {}): Reading => ({
  watch: "watch",
  count: events.length,
  requirement,
  has: { [requirement]: events, ...more }
})

export const watches: ReadonlyArray<ProtocolSituation> = [
  {
    name: "A watch begins with the current objects, and sends each change in order",
    checks: [
      made("a"),
      watched(""),
      delivers("api.watch/initial", [event("ADDED", "a")]),
      made("b"),
      changed("a"),
      deleted(remove(`${leases}/a`)),
      made("c"),
      delivers(
        "api.watch/changes",
        [
          event("ADDED", "b"),
          event("MODIFIED", "a", { resourceVersion: versionOf("changed") }),
          event("DELETED", "a"),
          event("ADDED", "c")
        ],
        {
          "api.watch/removed": [
            {},
            {},
            {
              object: {
                metadata: { resourceVersion: { $above: versionOf("changed") } },
                spec: { holderIdentity: "second" }
              }
            },
            {}
          ]
        }
      )
    ]
  },
  {
    name: "A watch from a resourceVersion begins with the change after it",
    checks: [
      made("a"),
      made("b"),
      changed("a"),
      watched(after("a")),
      delivers("api.watch/start", [event("ADDED", "b"), event("MODIFIED", "a")])
    ]
  },
  {
    name: "A watch gets no event for a write that changes nothing, or for a dry run",
    checks: [
      made("a"),
      watched(""),
      delivers("api.watch/initial", [event("ADDED", "a")]),
      changed("a", { spec: { holderIdentity: "first" } }),
      made("b"),
      delivers("api.version/unchanged", [event("ADDED", "b")]),
      answered(post(`${leases}?dryRun=All`, lease("dry")), "api.dry/response", 201),
      made("c"),
      delivers("api.dry/nothing", [event("ADDED", "c")])
    ]
  },
  {
    name: "A watch with a selector shows an object enter and leave it",
    checks: [
      made("a", { tier: "web" }),
      made("b"),
      watched("&labelSelector=tier=web"),
      delivers("api.watch/initial", [event("ADDED", "a")]),
      changed("b"),
      changed("b", { metadata: { labels: { tier: "web" } } }),
      changed("a", { metadata: { labels: { tier: "db" } } }),
      delivers("api.watch/selected", [event("ADDED", "b"), event("DELETED", "a", { labels: { tier: "web" } })])
    ]
  },
  {
    name: "A watch from the oldest resourceVersion is complete, or has expired",
    checks: [
      made("a"),
      changed("a"),
      watched("&resourceVersion=1"),
      delivers("api.watch/expired", [
        {
          $anyOf: [
            event("ADDED", "a", { resourceVersion: versionOf("a") }),
            { type: "ERROR", object: { kind: "Status", code: 410, reason: "Expired" } }
          ]
        }
      ])
    ]
  }
]

/** kube-apiserver refuses these on an etcd before 3.4.31 or 3.5.13. */
export const streamedLists: ReadonlyArray<ProtocolSituation> = [
  {
    name: "A bookmark ends the initial events of a watch that asks for them",
    checks: [
      made("a"),
      watched("&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"),
      delivers("api.watch/list", [
        event("ADDED", "a"),
        { type: "BOOKMARK", object: { metadata: { annotations: { "k8s.io/initial-events-end": "true" } } } }
      ])
    ]
  }
]
