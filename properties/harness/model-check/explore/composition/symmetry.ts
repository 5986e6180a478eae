/**
 * Chooses one representative of the states that differ only in the names of interchangeable nodes and zones. Two nodes
 * are interchangeable if they differ in nothing but their names, and no other object mentions those. So are two zones
 * with the same kinds of nodes. Sorting the nodes of each zone, and then the zones, by what they hold is exact.
 * The reduction is valid only for a scope that `isSymmetric`.
 */
import { patched, type Stored, topologyLabelsOf } from "#model/composition/requests.ts"
import { hostnameLabel } from "#model/composition/samples.ts"
import { pinnedTo } from "#model/controllers/daemon-set/steps.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { controllerOf } from "#model/controller.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { selectedNode } from "#model/composition/zonal-volumes.ts"
import type { Row, Rows } from "#harness/model-check/explore/composition/rows.ts"

/** The positions of a zone's nodes, grouped into the interchangeable ones. */
type Zone = ReadonlyArray<ReadonlyArray<number>>

interface Held {
  readonly position: number
  /** Equal for two interchangeable nodes that hold the same. */
  readonly signature: string
}

const isOfDaemonSet = (pod: Pod): boolean => controllerOf(pod)?.kind === "DaemonSet"

const nodeNameOf = (object: Stored | undefined): string | undefined => {
  if (object?.kind === "PersistentVolumeClaim") return object.metadata.annotations?.[selectedNode]
  if (object?.kind !== "Pod") return object?.metadata.name
  return isOfDaemonSet(object) ? targetOf(object) : object.spec.nodeName
}

const movedTo = (object: Stored, node: Node): Stored => {
  const { name, uid } = node.metadata
  if (object.kind === "Node") return { ...object, metadata: node.metadata }
  if (object.kind === "PersistentVolumeClaim")
    return patched(object, { metadata: { annotations: { [selectedNode]: name } } })
  if (object.kind !== "Pod") return patched(object, { metadata: { name, uid } })
  const pod = isOfDaemonSet(object) ? pinnedTo(object, name) : object
  if (pod.spec.nodeName === undefined) return pod
  const copied = topologyLabelsOf(node)
  const metadata = copied === undefined ? {} : { labels: { ...pod.metadata.labels, ...copied } }
  return patched(pod, { metadata, spec: { nodeName: name } })
}

/** For each kind of zone, its zones. */
const zonesOf = (nodes: ReadonlyArray<Node>, others: string): ReadonlyArray<ReadonlyArray<Zone>> => {
  const ifMentioned = (name: string | undefined): string | undefined =>
    name === undefined || others.includes(JSON.stringify(name)) ? name : "any"
  const kindOf = (position: number): string => {
    const { metadata, spec, status } = nodes[position]!
    const { [hostnameLabel]: hostname, [zoneLabel]: zone, ...labels } = metadata.labels ?? {}
    return JSON.stringify([[metadata.name, hostname, zone].map(ifMentioned), labels, spec, status])
  }
  const sorted = [...nodes.keys()].toSorted((a, b) => kindOf(a).localeCompare(kindOf(b), "en"))
  const members = Map.groupBy(sorted, (position) => nodes[position]!.metadata.labels?.[zoneLabel] ?? "")
  const alike = Map.groupBy([...members.values()], (positions) => positions.map(kindOf).join())
  return [...alike.values()].map((zones) => zones.map((positions) => [...Map.groupBy(positions, kindOf).values()]))
}

const bySignature = (a: { signature: string }, b: { signature: string }): number =>
  a.signature < b.signature ? -1 : Number(a.signature > b.signature)

export class Symmetry {
  readonly #rows: Rows
  readonly #nodes: ReadonlyArray<Node>
  readonly #kinds: ReadonlyArray<ReadonlyArray<Zone>>
  /** By the id of a row: the position of its node, or null if it has none. */
  readonly #homes: Array<number | null | undefined> = []

  /** `objects` are those of the first state, and those that changes bring. */
  constructor(rows: Rows, objects: ReadonlyArray<Stored>) {
    this.#rows = rows
    this.#nodes = objects.filter((object) => object.kind === "Node")
    this.#kinds = zonesOf(this.#nodes, JSON.stringify(objects.filter(({ kind }) => kind !== "Node")))
  }

  /** The rows of the representative, in any order. */
  canonical(rows: ReadonlyArray<Row>): Array<Row> {
    const result: Array<Row> = []
    const byNode = this.#nodes.map((): Array<Row> => [])
    for (const row of rows) {
      const home = this.#homeOf(row)
      if (home === null) result.push(row)
      else byNode[home]!.push(row)
    }
    for (const zones of this.#kinds) {
      const sorted = zones.map((zone) => this.#sorted(zone, zones[0]!, byNode)).sort(bySignature)
      for (const [index, { held }] of sorted.entries()) {
        let next = 0
        for (const group of zones[index]!) {
          for (const to of group) for (const row of byNode[held[next++]!.position]!) result.push(this.#moved(row, to))
        }
      }
    }
    return result
  }

  /** Describes each node's rows as they would be on the first such node of the zone `first`. */
  #sorted(
    zone: Zone,
    first: Zone,
    byNode: ReadonlyArray<ReadonlyArray<Row>>
  ): { readonly held: ReadonlyArray<Held>; readonly signature: string } {
    const held: Array<Held> = []
    for (const [index, group] of zone.entries()) {
      const described = group.map((position) => {
        const ids = byNode[position]!.map((row) => this.#moved(row, first[index]![0]!).id)
        return { position, signature: ids.sort((a, b) => a - b).join() }
      })
      held.push(...described.sort(bySignature))
    }
    return { held, signature: held.map(({ signature }) => signature).join(";") }
  }

  #homeOf({ cells, id }: Row): number | null {
    if (this.#homes[id] === undefined) {
      const names = cells.map((cell) => nodeNameOf(this.#rows.pool.objectOf(cell)))
      const position = this.#nodes.findIndex(({ metadata }) => names.includes(metadata.name))
      this.#homes[id] = position < 0 ? null : position
    }
    return this.#homes[id]
  }

  #moved(row: Row, position: number): Row {
    const known = row.moved[position]
    if (known !== undefined) return known
    const { pool } = this.#rows
    const objects = row.cells.map((cell) => pool.objectOf(cell))
    const moved = this.#rows.of(objects.map((object) => pool.idOf(object && movedTo(object, this.#nodes[position]!))))
    row.moved[position] = moved
    return moved
  }
}
