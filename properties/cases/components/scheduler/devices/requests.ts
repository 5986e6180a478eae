/**
 * The cases about alternatives, administrative access, configurations, and the limits of a claim.
 * Source: Allocate and allocateOne in dynamic-resource-allocation/structured; Score in plugins/dynamicresources, v1.36.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { deleteProtection } from "#model/objects/devices.ts"
import { createDeviceClaim, gpuDriver, selecting, withClaims } from "#harness/generate/sessions/device-objects.ts"
import { after, type Fields, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  arrives,
  b,
  claim,
  firstHalf,
  gets,
  isLarge,
  isUnallocated,
  large,
  onBus,
  pod,
  sameBus,
  slice,
  small,
  taken,
  twoOnOneBus,
  waits
} from "#properties/cases/components/scheduler/devices/layout.ts"
import { a, isBound, isOn, isUnbound, newPod, openNode } from "#properties/cases/components/scheduler/layout.ts"
import {
  allowsAdmins,
  claims,
  claimWith,
  gpuClass,
  otherConsumer,
  request,
  setStatus
} from "#properties/cases/components/shared/devices.ts"
import { change, counted, own, range } from "#properties/cases/objects.ts"
import { countedItems, type Counts } from "#properties/cases/outcomes.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const alternative = (name: string, fields: Fields = {}): Fields => ({ name, deviceClassName: gpuClass, ...fields })
const firstOf = (...firstAvailable: ReadonlyArray<Fields>): Fields => ({ name: "gpu", firstAvailable })
const preferringLarge = firstOf(alternative("large", selecting(isLarge)), alternative("any"))
const claimOf = (requests: ReadonlyArray<Fields>, more: Fields = {}): SessionStep =>
  createDeviceClaim("gpu", { requests, ...more })
const copies = (count: number): ReadonlyArray<Fields> => range(count).map(() => small)

/** By the index of a device: the request that has it. */
const hasResults = (requests: Readonly<Record<number, string>>, more: Fields = {}): Counts => {
  const results = Object.entries(requests).map(([index, name]) => ({ device: `gpu-${index}`, request: name, ...more }))
  return [...isBound(), ...claimWith({ allocation: { devices: { results: { $only: results } } } })]
}
const hasResultCount = (count: number): Counts => [
  ...isBound(),
  ...countedItems(claims, "status.allocation.devices.results", count, { driver: gpuDriver })
]
/** The scheduler reports an error, and tries again. */
const failsWithError = (reason: string, steps: Steps): Situation =>
  arrives(`A pod stays unbound ${reason}`, steps, [
    ...isUnbound(),
    ...isUnallocated,
    ...counted("pods", 1, { status: { conditions: [{ type: "PodScheduled", status: "False" }] } })
  ])

/** The scheduler scores nodes by their alternatives since 1.35. */
const preferences: ReadonlyArray<Situation> = [
  arrives(
    "A pod with an allocated claim and an exact request prefers the node with its first alternative",
    [
      openNode(b),
      slice([large, small]),
      slice([small, small], { name: b, nodeName: b }),
      createDeviceClaim("empty", {}, { finalizers: [deleteProtection] }),
      setStatus("empty", { allocation: { allocationTimestamp: "2026-01-01T00:00:00Z" }, reservedFor: [otherConsumer] }),
      claimOf([preferringLarge, request({}, "second")])
    ],
    isOn(a),
    [newPod({ spec: withClaims("empty", "gpu") })]
  ),
  ...[a, b].map((node) =>
    arrives(
      `A pod prefers the ${node === a ? "first" : "second"} of two nodes, which has its first alternative`,
      [
        openNode(b),
        ...[a, b].map((name) => slice([name === node ? large : small], { name, nodeName: name })),
        claimOf([firstOf(alternative("large", selecting(isLarge)), alternative("any"))])
      ],
      isOn(node)
    )
  )
]

const alternatives: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.devices/request", "sched.filter.devices/alternatives"],
    [
      arrives(
        "A request gets its first alternative",
        [slice([small, large]), claimOf([preferringLarge])],
        hasResults({ 1: "gpu/large" })
      ),
      arrives(
        "A request gets its second alternative if no device matches the first",
        [slice([small]), claimOf([preferringLarge])],
        hasResults({ 0: "gpu/any" })
      )
    ]
  ),
  withChecks(
    ["sched.filter.devices/alternatives"],
    arrives(
      "A request gets its second alternative if another claim has the device of the first",
      [slice([large, small]), ...taken, claimOf([preferringLarge])],
      hasResults({ 1: "gpu/any" })
    )
  ),
  withChecks(
    ["sched.filter.devices/search", "sched.filter.devices/alternatives"],
    arrives(
      "A request gets its second alternative if a later request needs the device of the first",
      [slice([large, small]), claimOf([preferringLarge, request(selecting(isLarge), "later")])],
      hasResults({ 0: "later", 1: "gpu/any" })
    )
  ),
  withChecks(
    ["sched.filter.devices/all", "sched.filter.devices/alternatives"],
    arrives(
      "A request gets its second alternative if the first asks for all, and none matches",
      [
        slice([small]),
        claimOf([firstOf(alternative("all", { allocationMode: "All", ...selecting(isLarge) }), alternative("any"))])
      ],
      hasResults({ 0: "gpu/any" })
    )
  ),
  ...checking(
    ["sched.filter.devices/constraint"],
    [
      arrives(
        "A constraint on one alternative does not apply to the next",
        [
          slice([onBus(0), onBus(1)]),
          claimOf([firstOf(alternative("near", { count: 2 }), alternative("far", { count: 2 }))], {
            constraints: [{ ...sameBus, requests: ["gpu/near"] }]
          })
        ],
        hasResults({ 0: "gpu/far", 1: "gpu/far" })
      ),
      arrives(
        "A constraint on a request applies to each of its alternatives",
        [
          slice([onBus(0), onBus(1), onBus(1)]),
          claimOf([firstOf(alternative("three", { count: 3 }), alternative("two", { count: 2 }))], {
            constraints: [{ ...sameBus, requests: ["gpu"] }]
          })
        ],
        hasResults({ 1: "gpu/two", 2: "gpu/two" })
      )
    ]
  ),
  withChecks(
    ["sched.filter.devices/alternatives"],
    waits("if no alternative can be met", [
      slice([small]),
      claimOf([firstOf(alternative("large", selecting(isLarge)), alternative("two", { count: 2 }))])
    ])
  ),
  withChecks(
    ["sched.filter.devices/classes"],
    waits("if the class of a later alternative does not exist", [
      slice([small]),
      claimOf([firstOf(alternative("any"), alternative("other", { deviceClassName: own("absent") }))])
    ])
  ),
  withChecks(
    ["sched.filter.devices/error"],
    failsWithError("if a selector of its first alternative reads an attribute that the device lacks", [
      slice([{}]),
      claimOf([preferringLarge])
    ])
  ),
  withChecks(
    ["sched.filter.devices/incomplete"],
    failsWithError("if its second alternative asks for all devices of an incomplete pool", [
      firstHalf,
      claimOf([firstOf(alternative("one"), alternative("all", { allocationMode: "All" }))])
    ])
  ),
  ...preferences.map((situation) => withChecks(["sched.alternatives/prefer"], { ...situation, since: "1.35" }))
]

const limits: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.filter.devices/limit"],
    [
      arrives("A claim gets 32 devices", [slice(copies(33)), claim({ count: 32 })], hasResultCount(32)),
      failsWithError("if its claim asks for 33 devices", [slice(copies(33)), claim({ count: 33 })]),
      arrives(
        "A request gets its second alternative if the first would give its claim 33 devices",
        [slice(copies(33)), claimOf([firstOf(alternative("all", { allocationMode: "All" }), alternative("one"))])],
        hasResultCount(1)
      ),
      arrives(
        "A request gets its second alternative if each alternative of the next would then exceed 32 devices",
        [
          slice(copies(40)),
          claimOf([
            firstOf(alternative("many", { count: 20 }), alternative("one")),
            { ...firstOf(alternative("more", { count: 21 }), alternative("many", { count: 20 })), name: "next" }
          ])
        ],
        hasResultCount(22)
      )
    ]
  ),
  ...checking(
    ["sched.filter.devices/error"],
    [
      failsWithError("if a selector of its second request reads an attribute that a device lacks", [
        slice([small, {}]),
        claimOf([request(), request(selecting(isLarge), "second")])
      ]),
      failsWithError("if the selector of its class reads an attribute that a device lacks", [
        change("deviceclasses", gpuClass, selecting(isLarge)),
        slice([{}]),
        claim()
      ])
    ]
  ),
  withChecks(
    ["sched.filter.devices/domains"],
    waits("if the attribute to match is of another domain", [
      slice([onBus(0), onBus(0)]),
      claimOf([request({ count: 2 })], { constraints: [{ matchAttribute: "example.com/bus" }] })
    ])
  ),
  withChecks(
    ["sched.filter.devices/search"],
    arrives(
      "A request without a constraint leaves the devices that a later one needs for its constraint",
      [
        slice([onBus(0), onBus(0), onBus(1)]),
        claimOf([request(), request({ count: 2 }, "pair")], { constraints: [{ ...sameBus, requests: ["pair"] }] })
      ],
      hasResults({ 0: "pair", 1: "pair", 2: "gpu" })
    )
  ),
  withChecks(
    ["sched.filter.devices/all"],
    failsWithError("if it asks for all devices, and a constraint excludes one", [
      slice([onBus(0), onBus(1)]),
      claimOf([request({ allocationMode: "All" })], { constraints: [sameBus] })
    ])
  ),
  ...checking(
    ["sched.filter.devices/incomplete"],
    [
      failsWithError("if it asks for all devices of an incomplete pool", [firstHalf, claim({ allocationMode: "All" })]),
      failsWithError("if it asks for all devices of a pool that lists one twice", [
        firstHalf,
        slice([small], { name: own("second"), resourceSliceCount: 2 }),
        claim({ allocationMode: "All" })
      ])
    ]
  ),
  withChecks(
    ["sched.filter.devices/error"],
    failsWithError("if it asks for all devices, and a selector reads an attribute that one lacks", [
      slice([large, {}]),
      claim({ allocationMode: "All", ...selecting(isLarge) })
    ])
  ),
  withChecks(
    ["sched.filter.devices/free"],
    waits("if it asks for all, and its next request needs one of them", [
      slice([small, small]),
      claimOf([request({ allocationMode: "All" }), request({}, "later")])
    ])
  ),
  ...Object.entries({ string: ["a", "b"], bool: [true, false], version: ["1.0.0", "2.0.0"] }).map(([type, [x, y]]) =>
    withChecks(
      ["sched.filter.devices/match"],
      gets(
        `two devices whose attribute of the type ${type} matches`,
        [slice([x, y, y].map((value) => ({ attributes: { bus: { [type]: value } } }))), twoOnOneBus],
        1,
        2
      )
    )
  ),
  ...checking(
    ["sched.filter.devices/match"],
    [
      waits("if the attribute to match has two types", [
        slice([onBus(1), { attributes: { bus: { string: "1" } } }]),
        twoOnOneBus
      ]),
      gets(
        "two devices that meet both of two constraints",
        [
          slice(
            [small, large, large].map((device) => ({
              attributes: { ...(device["attributes"] as Fields), bus: { int: 0 } }
            }))
          ),
          claimOf([request({ count: 2 })], { constraints: [sameBus, { matchAttribute: `${gpuDriver}/model` }] })
        ],
        1,
        2
      )
    ]
  )
]

const asAdmin = (fields: Fields = {}, name = "gpu"): Steps => [
  allowsAdmins,
  after(1_000, claim({ adminAccess: true, ...fields }, name))
]

const administration: ReadonlyArray<Situation> = [
  withChecks(
    ["sched.devices/results", "sched.filter.devices/admin"],
    arrives(
      "A claim with adminAccess gets a device that another claim has",
      [slice([small]), ...taken, ...asAdmin()],
      hasResults({ 0: "gpu" }, { adminAccess: true })
    )
  ),
  ...checking(
    ["sched.filter.devices/admin"],
    [
      arrives(
        "A claim with adminAccess gets all devices, although another claim has one",
        [slice([small, small]), ...taken, ...asAdmin({ allocationMode: "All" })],
        hasResults({ 0: "gpu", 1: "gpu" }, { adminAccess: true })
      ),
      arrives(
        "A pod gets a device that a claim with adminAccess has",
        [slice([small]), ...asAdmin({}, "monitor"), pod("monitor", "monitor"), claim()],
        [...hasResults({ 0: "gpu" }, { adminAccess: { $not: true } }), ...isBound("monitor")]
      )
    ]
  ),
  ...Object.entries({ one: {}, all: { allocationMode: "All" } }).map(([amount, fields]) =>
    withChecks(
      ["sched.filter.devices/free"],
      waits(`for a second request with adminAccess, for ${amount}, if the first has the only one`, [
        slice([small]),
        allowsAdmins,
        after(1_000, claimOf([request({ adminAccess: true }), request({ adminAccess: true, ...fields }, "second")]))
      ])
    )
  )
]

const setting = (name: string, requests?: ReadonlyArray<string>): Fields => ({
  requests,
  opaque: { driver: gpuDriver, parameters: { name } }
})
const configuresClass = change("deviceclasses", gpuClass, { config: [setting("class")] })
/** The names of the settings with their sources. */
const hasSettings = (sources: Readonly<Record<string, string>>, requests: Fields = {}): Counts => {
  const config = Object.entries(sources).map(([name, source]) => ({
    source,
    opaque: { parameters: { name } },
    ...(source === "FromClass" && requests)
  }))
  return [...isBound(), ...claimWith({ allocation: { devices: { config: { $only: config } } } })]
}

const configurations: ReadonlyArray<Situation> = [
  withChecks(
    ["sched.devices/class-config", "sched.devices/claim-config"],
    arrives(
      "An allocation has the configuration of its class and of its claim",
      [configuresClass, slice([small]), claimOf([request()], { config: [setting("all"), setting("own", ["gpu"])] })],
      hasSettings({ class: "FromClass", all: "FromClaim", own: "FromClaim" })
    )
  ),
  withChecks(
    ["sched.devices/class-config"],
    arrives(
      "An allocation has the configuration of a class once for two requests",
      [configuresClass, slice([small, small]), claimOf([request(), request({}, "second")])],
      hasSettings({ class: "FromClass" }, { requests: { $oneOf: [null, { $only: ["gpu", "second"] }] } })
    )
  ),
  ...checking(
    ["sched.devices/claim-config"],
    [
      arrives(
        "An allocation has a configuration of the claim that names two requests",
        [
          slice([small, small]),
          claimOf([request(), request({}, "second")], { config: [setting("both", ["gpu", "second"])] })
        ],
        [
          ...isBound(),
          ...claimWith({ allocation: { devices: { config: [{ opaque: { parameters: { name: "both" } } }] } } })
        ]
      ),
      arrives(
        "An allocation has only the configuration of the chosen alternative",
        [
          configuresClass,
          slice([small, small]),
          claimOf([preferringLarge, request({}, "second")], {
            config: [setting("large", ["gpu/large"]), setting("any", ["gpu/any"])]
          })
        ],
        hasSettings({ class: "FromClass", any: "FromClaim" })
      )
    ]
  )
]

export const requestKinds: ReadonlyArray<Situation> = [...alternatives, ...limits, ...administration, ...configurations]
