/** Every property that trusts the component under test has a documented trust assumption. */
import { describe, expect, it } from "vitest"
import { byComponent, properties } from "#properties/kubernetes/all.ts"
import { ownLines } from "#properties/testing/trust-assumptions.ts"

/**
 * A component's properties that subscribe to its own events. One that receives all events checks only at quiescence.
 */
const hearing = (component: string): ReadonlyArray<string> => (byComponent[component] ?? [])
  .filter(({ hears, kind }) => kind !== "sometimes" && hears !== undefined && hears.some((beginning) =>
    ownLines[component]!.some((own) => own.startsWith(beginning) || beginning.startsWith(own))))
  .map(({ id }) => id)
const listed = properties.filter(({ trust }) => trust !== undefined).map(({ id }) => id)

describe("the events of the component under test", () => {
  it("are listed for every component", () => {
    expect(Object.keys(ownLines).toSorted()).toEqual(Object.keys(byComponent).toSorted())
  })
  it("are classified for each property that subscribes to them", () => {
    expect(Object.keys(ownLines).flatMap(hearing).filter((id) => !listed.includes(id))).toEqual([])
  })
  it("are heard by no witness", () => {
    const witnesses = properties.flatMap(({ trust }) => typeof trust === "object" && "by" in trust ? trust.by : [])
    const reports = Object.keys(ownLines).flatMap(hearing)
    expect(witnesses.length).toBeGreaterThan(0)
    expect(witnesses.filter((id) => reports.includes(id) || !properties.some((one) => one.id === id))).toEqual([])
  })
  it("are not trusted for the pod garbage collector's choices, nor for a full disruption", () => {
    expect(hearing("pod-garbage-collector-controller")).toEqual([])
    const demands = properties.filter(({ kind }) => kind !== "sometimes")
    const witnesses = ["podGc.", "nodeQuarantine.", "zone.evictionsStopped", "taintEviction."]
    const heard = demands.filter(({ hears }) => hears?.some((one) => witnesses.some((own) => one.startsWith(own))))
    expect(heard.map(({ id }) => id)).toEqual([])
  })
})
