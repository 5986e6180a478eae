/**
 * endpoint-slice: publishes the addresses of a Service's pods in EndpointSlices. The chart is the committed lifecycle
 * of an EndpointSlice; the controller's syncs are in model/controller.ts.
 *
 * States: absent, empty, serving, idle, terminating, removed (initial: absent). The live states say whether any
 *         endpoint is ready.
 * Time:   none.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes apis/discovery/validation ValidateEndpointSliceUpdate, v1.36; invariant 100.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { keeps } from "#model/api-server/status-laws.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"

/** An endpoint without a ready condition counts as ready. */
const isReadyEndpoint = ({ conditions }: NonNullable<EndpointSlice["endpoints"]>[number]): boolean =>
  conditions?.ready !== false

type Traffic = "empty" | "serving" | "idle"
const trafficOf = (slice: EndpointSlice): Traffic => {
  // An empty list of endpoints is serialized as null.
  const endpoints = slice.endpoints ?? []
  return endpoints.length === 0 ? "empty" : endpoints.some(isReadyEndpoint) ? "serving" : "idle"
}

/** Source: apis/discovery/validation maxEndpoints, maxPorts, maxAddresses, v1.36. */
const endpoints_max = 1_000
const ports_max = 20_000
const addresses_max = 100

const { becomes, createdAs, ends, seenAs, terms } = stages<EndpointSlice, Traffic>({
  stageOf: trafficOf,
  isSound: [
    [`it has more than ${endpoints_max} endpoints`, ({ endpoints }) => (endpoints ?? []).length <= endpoints_max],
    [`it has more than ${ports_max} ports`, ({ ports }) => (ports ?? []).length <= ports_max],
    [`an endpoint has no address, or more than ${addresses_max}`, ({ endpoints }) =>
      (endpoints ?? []).every(({ addresses }) => addresses.length >= 1 && addresses.length <= addresses_max)],
    ["two ports have the same name", ({ ports }) =>
      new Set((ports ?? []).map(({ name = "" }) => name)).size === (ports ?? []).length]
  ],
  mayBecome: [["addressType changed", (before, slice) => keeps(before, slice, ["addressType"])]],
  inWords: {
    stage: `"empty" without endpoints. Otherwise "serving" if an endpoint's conditions.ready is true or absent, else
      "idle".`,
    always: `there are at most 1,000 endpoints, each with 1 to 100 addresses, and at most 20,000 ports, with different
      names.`,
    atUpdate: "addressType is unchanged."
  }
})

const endpointSlice = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreatedEmpty: createdAs("empty"),
    isCreatedServing: createdAs("serving"),
    isCreatedIdle: createdAs("idle"),
    isSeenEmpty: seenAs("empty"),
    isSeenServing: seenAs("serving"),
    isSeenIdle: seenAs("idle"),
    isEmpty: becomes("empty"),
    isServing: becomes("serving"),
    isIdle: becomes("idle"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "endpointSlice",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreatedEmpty: "empty", isCreatedServing: "serving", isCreatedIdle: "idle" }, {
      isSeenEmpty: "empty", isSeenServing: "serving", isSeenIdle: "idle", isSeenTerminating: "terminating"
    }),
    empty: live("The slice has no endpoints: a placeholder for a Service without pod addresses.", {
      isEmpty: "empty", isServing: "serving", isIdle: "idle"
    }),
    serving: live("At least one endpoint is ready.", { isServing: "serving", isIdle: "idle", isEmpty: "empty" }),
    idle: live("No endpoint is ready: the pods are starting, failing or terminating.", {
      isIdle: "idle", isServing: "serving", isEmpty: "empty"
    }),
    terminating,
    removed
  }
})

export const charts = { "endpoint-slice.endpointSlice": endpointSlice } as const
