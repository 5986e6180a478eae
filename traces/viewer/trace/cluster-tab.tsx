/** The cluster just after the selected event: workloads, Services, and each machine with its processes and pods. */
import type { JSX } from "preact"
import type { Shown } from "#traces/page-data/trace.ts"
import { count, type Current, ofKind } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"

const machines_max = 120
const chips_max = 120

/** An object opens its history, and any other part leads to the event that last changed it. */
const Chip = ({ name, part, status = part.status, view }: {
  part: Shown & { readonly since?: number }; view: View; name?: string; status?: string
}): JSX.Element => {
  const { health, object, since } = part
  const isNamed = object !== undefined && view.store.index.opening.objects.includes(object)
  const open = (): void => object !== undefined ? view.showObject(object) : view.reveal(since ?? view.row)
  return (
    <button type="button" onClick={open} title={`${part.name}: ${part.status}`}
      class={`chip ${health} ${since === view.row ? "changed" : ""} ${isNamed ? "named" : ""}`}>
      {name ?? part.name}{status !== "" && <> <b>{status}</b></>}
    </button>
  )
}

const Chips = ({ parts, view }: { parts: ReadonlyArray<Shown>; view: View }): JSX.Element => <>
  {parts.slice(0, chips_max).map((part) => <Chip part={part} view={view} />)}
  {parts.length > chips_max && <span class="muted">and {count(parts.length - chips_max)} more</span>}
</>

const Machine = ({ name, parts, view }: { name: string; parts: ReadonlyArray<Current>; view: View }): JSX.Element => {
  const [[machine], [node], pods] = [ofKind(parts, "machine"), ofKind(parts, "node"), ofKind(parts, "pod")]
  const roleOf = (process: string): string => [
    ...ofKind(parts, "member").filter((member) => member.name === process),
    ...ofKind(parts, "leader").filter(({ actor }) => actor === process)
  ].map(({ status }) => status).join(", ")
  return (
    <section class={`machine ${machine?.health === "bad" || node?.health === "bad" ? "bad" : ""}`}>
      <h3>{name}</h3>
      {machine && <Chip part={machine} view={view} name="" />}{node && <Chip part={node} view={view} name="Node" />}
      <div class="processes">{ofKind(parts, "process").map((process) =>
        <Chip part={process} view={view} name={process.name.replace(`/${name}`, "")}
          status={process.status === "running" ? roleOf(process.name) : process.status} />)}</div>
      {pods.length > 0 && <div class="pods"><Chips parts={pods} view={view} /></div>}
    </section>
  )
}

/** The parts of each machine. Machines with something wrong, or with an object that the violation names, come first. */
const byMachine = ({ store }: View, parts: ReadonlyArray<Current>): ReadonlyArray<[string, Array<Current>]> => {
  const machineOf = new Map(store.index.machines)
  const placeOf = (part: Current): string | undefined =>
    part.kind === "pod" ? part.node : part.kind === "machine" || part.kind === "node" ? part.name
      : part.kind === "process" || part.kind === "member" ? machineOf.get(part.name)
      : part.kind === "leader" ? machineOf.get(part.actor) : undefined
  const groups = new Map<string, Array<Current>>()
  for (const part of parts) {
    const place = placeOf(part)
    if (place) groups.set(place, groups.get(place) ?? []).get(place)!.push(part)
  }
  const isNotable = (part: Current): boolean => "health" in part &&
    (part.health === "bad" || store.index.opening.objects.includes(part.object ?? -1))
  const rank = (own: ReadonlyArray<Current>): number => own.some(isNotable) ? 0
    : own.some(({ kind }) => kind === "node" || kind === "member") ? 1 : 2
  return [...groups].sort(([a, ofA], [b, ofB]) => rank(ofA) - rank(ofB) || a.localeCompare(b, "en", { numeric: true }))
}

export const ClusterTab = ({ parts, view }: { parts: ReadonlyArray<Current>; view: View }): JSX.Element => {
  const machines = byMachine(view, parts)
  const [workloads, slices] = [ofKind(parts, "workload"), ofKind(parts, "endpoints")]
  const unbound = ofKind(parts, "pod").filter(({ node }) => node === "")
  const machineOf = new Map(view.store.index.machines)
  const unplaced = ofKind(parts, "leader").filter(({ actor }) => !machineOf.has(actor))
  if (parts.length === 0) return <p class="muted">The trace has recorded no machine or object by this event.</p>
  return <>
    <dl class="cluster">
      {workloads.length > 0 && <><dt>Status</dt><dd><Chips parts={workloads} view={view} /></dd></>}
      {ofKind(parts, "service").slice(0, chips_max).map((service) => {
        const endpoints = slices.filter((slice) => slice.service === service.name)
          .flatMap((slice) => slice.endpoints.map((endpoint) => ({ ...endpoint, since: slice.since })))
        // The simulator's API servers publish no endpoints for their own Service.
        if (service.name === "kubernetes" && endpoints.length === 0) return null
        return <><dt>Service</dt><dd><Chip part={service} view={view} />
          {endpoints.length === 0 ? " no endpoints" : <> → <Chips parts={endpoints} view={view} /></>}</dd></>
      })}
      {unbound.length > 0 && <><dt>Unbound pods</dt><dd><Chips parts={unbound} view={view} /></dd></>}
      {unplaced.map((leader) =>
        <><dt>{leader.name}</dt><dd><Chip part={leader} view={view} name={leader.actor} /></dd></>)}
    </dl>
    <div class="machines">
      {machines.slice(0, machines_max).map(([name, own]) => <Machine key={name} name={name} parts={own} view={view} />)}
    </div>
    {machines.length > machines_max && <p class="muted">and {count(machines.length - machines_max)} more machines</p>}
  </>
}
