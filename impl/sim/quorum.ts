/** Tells an endpoint of the abstract store what the active faults would do to an etcd member in its place. */
import type { Quorum, Reach } from "#impl/ports/etcd.ts"
import type { SimNetwork } from "#impl/sim/network.ts"
import type { SimProcess } from "#impl/sim/process.ts"
import { slowSync_us_min } from "#model/limits/hardware.ts"

const works = ({ state }: SimProcess): boolean => state === "running" || state === "terminating"
const sync_ms = ({ machine }: SimProcess): number => machine.disk.state === "slow" ? slowSync_us_min / 1_000 : 0
const unhindered: Reach = { delay_ms: 0, loss: 0 }
const worse = (a: Reach, b: Reach): Reach => a === unhindered ? b : b === unhindered ? a
  : { delay_ms: Math.max(a.delay_ms, b.delay_ms), loss: Math.max(a.loss, b.loss) }
const bestFirst = (a: Reach, b: Reach): number => a.delay_ms - b.delay_ms || a.loss - b.loss

/**
 * A member can work if it is connected in both directions to a majority, or to a member that is and so could lead. It
 * is as slow as the slowest link or disk that it needs.
 */
export const quorumOf = (
  network: SimNetwork, processes: ReadonlyMap<string, SimProcess>, names: ReadonlyArray<string>
): Quorum => {
  const between = (a: SimProcess, b: SimProcess): Reach | undefined => {
    if (!works(b)) return undefined
    const out = network.link(a.machine.name, b.machine.name)
    const back = network.link(b.machine.name, a.machine.name)
    if (out.blocked || back.blocked) return undefined
    const delay_ms = Math.max(out.extra_us, back.extra_us) / 1_000 + Math.max(sync_ms(a), sync_ms(b))
    return delay_ms === 0 && out.loss === 0 ? unhindered : { delay_ms, loss: out.loss }
  }
  const asLeader = (leader: SimProcess): Reach | undefined => {
    const reached: Array<Reach> = []
    let free = 0
    for (const name of names) {
      const reach = between(leader, processes.get(name)!)
      if (reach === unhindered && ++free * 2 > names.length) return reach
      if (reach !== undefined) reached.push(reach)
    }
    return reached.sort(bestFirst)[names.length >> 1]
  }
  return (name) => {
    const member = processes.get(name)!
    const direct = asLeader(member)
    if (direct !== undefined) return direct
    for (const other of names) {
      const leader = processes.get(other)!
      const toLeader = between(member, leader)
      const onward = toLeader && asLeader(leader)
      if (onward !== undefined) return worse(toLeader!, onward)
    }
    return undefined
  }
}
