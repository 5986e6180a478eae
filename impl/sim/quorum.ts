/** Tells an endpoint of the abstract store what the active faults would do to an etcd member in its place. */
import type { Quorum, Reach } from "#impl/ports/etcd.ts"
import type { SimNetwork } from "#impl/sim/network.ts"
import type { Link } from "#impl/sim/network/link.ts"
import type { SimProcess } from "#impl/sim/process.ts"
import { slowSync_us_min } from "#model/limits/hardware.ts"

const works = ({ state }: SimProcess): boolean => state === "running" || state === "terminating"
const sync_ms = ({ machine }: SimProcess): number => machine.disk.state === "slow" ? slowSync_us_min / 1_000 : 0
const unhindered: Reach = { delay_ms: 0, loss: 0 }
const worse = (a: Reach, b: Reach): Reach => a === unhindered ? b : b === unhindered ? a
  : { delay_ms: Math.max(a.delay_ms, b.delay_ms), loss: Math.max(a.loss, b.loss) }
const bestFirst = (a: Reach, b: Reach): number => a.delay_ms - b.delay_ms || a.loss - b.loss

/** One member's links to another, or to itself. */
interface Peer {
  readonly from: SimProcess
  readonly to: SimProcess
  readonly out: Link
  readonly back: Link
}

const reachOf = ({ back, from, out, to }: Peer): Reach | undefined => {
  if (!works(to) || out.blocked || back.blocked) return undefined
  const delay_ms = Math.max(out.extra_us, back.extra_us) / 1_000 + Math.max(sync_ms(from), sync_ms(to))
  return delay_ms === 0 && out.loss === 0 ? unhindered : { delay_ms, loss: out.loss }
}

/** The worst of the best majority of these peers. */
const majorityOf = (peers: ReadonlyArray<Peer>): Reach | undefined => {
  let free = 0
  for (const peer of peers) if (reachOf(peer) === unhindered && ++free * 2 > peers.length) return unhindered
  return peers.flatMap((peer) => reachOf(peer) ?? []).sort(bestFirst)[peers.length >> 1]
}

/**
 * A member can work if it is connected in both directions to a majority, or to a member that is and so could lead. It
 * is as slow as the slowest link or disk that it needs.
 */
export const quorumOf = (
  network: SimNetwork, processes: ReadonlyMap<string, SimProcess>, names: ReadonlyArray<string>
): Quorum => {
  const byName = new Map<string, ReadonlyArray<Peer>>()
  const peersOf = (name: string): ReadonlyArray<Peer> => {
    if (!byName.has(name)) {
      const from = processes.get(name)!
      byName.set(name, names.map((other) => processes.get(other)!).map((to) => ({ from, to,
        out: network.link(from.machine.name, to.machine.name), back: network.link(to.machine.name, from.machine.name)
      })))
    }
    return byName.get(name)!
  }
  return (name) => {
    const peers = peersOf(name)
    const direct = majorityOf(peers)
    if (direct !== undefined) return direct
    for (const peer of peers) {
      const toLeader = reachOf(peer)
      const onward = toLeader && majorityOf(peersOf(peer.to.name))
      if (onward !== undefined) return worse(toLeader!, onward)
    }
    return undefined
  }
}
