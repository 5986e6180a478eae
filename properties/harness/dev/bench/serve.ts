/** The built `plimsoll serve` beside a real kube-apiserver and etcd. Start times are wall time: use an idle machine. */
import { execFileSync } from "node:child_process"
import { createInterface } from "node:readline"
import { setTimeout as sleep } from "node:timers/promises"
import { type Measured, measured, median } from "#harness/dev/bench/measured.ts"
import { real, type Server, simulated, type Start, withServer } from "#harness/dev/bench/serve-processes.ts"
import { packageFile } from "#harness/package-files.ts"

const configMaps = "/api/v1/namespaces/default/configmaps"
const starts = 5
const [writers, writes] = [8, 12_000]
const [watches, groups, writesPerSecond] = [1_000, 100, 200]
/** kube-apiserver allows 100 streams on a connection. */
const watchesPerConnection = 100

const configMap = (name: string, serial: number): object => ({ apiVersion: "v1", kind: "ConfigMap",
  metadata: { name, labels: { group: name } }, data: { serial: String(serial), padding: "x".repeat(500) } })

/** Each writer creates a ConfigMap, replaces it twice and deletes it, again and again. */
export const writeCost = async (server: Server): Promise<Record<"perCpuSecond" | "resident_MB", number>> => {
  const [client, before_s] = [server.client(), server.cpu_s]
  await Promise.all(Array.from({ length: writers }, async (_, writer) => {
    for (let round = 0; round < writes / writers / 4; round++) {
      const name = `writer-${writer}-${round}`
      await client.send("POST", configMaps, configMap(name, 0))
      for (const serial of [1, 2]) await client.send("PUT", `${configMaps}/${name}`, configMap(name, serial))
      await client.send("DELETE", `${configMaps}/${name}`)
    }
  }))
  return { perCpuSecond: writes / (server.cpu_s - before_s), resident_MB: server.resident_MB }
}

/**
 * There are 100 ConfigMaps in one namespace, each with its own value of a label. Each value is selected by 10 watches.
 * The writes replace the ConfigMaps in turn, so in a minute each watch must receive 120 events, in order.
 */
export const watchLoad = async (server: Server, duration_s: number): Promise<ReadonlyArray<Measured>> => {
  const [writer, total] = [server.client(), duration_s * writesPerSecond]
  const names = Array.from({ length: groups }, (_, group) => `group-${group}`)
  for (const name of names) await writer.send("POST", configMaps, configMap(name, 0))
  const { metadata } = JSON.parse(await writer.send("GET", configMaps)) as { metadata: { resourceVersion: string } }
  const connections = Array.from({ length: watches / watchesPerConnection }, () => server.client())
  let [inOrder, others] = [0, 0]
  for (let watch = 0; watch < watches; watch++) {
    const name = names[watch % groups]
    const input = await connections[Math.floor(watch / watchesPerConnection)]!.open("GET",
      `${configMaps}?watch=true&resourceVersion=${metadata.resourceVersion}&labelSelector=group%3D${name}`)
    let last = 0
    // The events of a watch that fails are counted as lost.
    createInterface({ input }).on("error", () => {}).on("line", (line) => {
      const { object } = JSON.parse(line) as { object: { metadata: { name?: string }; data?: { serial: string } } }
      const serial = Number(object.data?.serial)
      if (object.metadata.name !== name || !(serial > last)) return void others++
      last = serial
      inOrder++
    })
  }
  const [began_ms, before_s] = [performance.now(), server.cpu_s]
  await Promise.all(names.map(async (name, group) => {
    for (let write = group, serial = 1; write < total; write += groups, serial++) {
      await sleep(Math.max(0, began_ms + write * 1_000 / writesPerSecond - performance.now()))
      await writer.send("PUT", `${configMaps}/${name}`, configMap(name, serial))
    }
  }))
  const [took_s, expected] = [(performance.now() - began_ms) / 1_000, total * watches / groups]
  const lost = (): number => expected - inOrder
  for (let waited_ms = 0; lost() > 0 && waited_ms < 10_000; waited_ms += 100) await sleep(100)
  return [
    { name: "1,000 watches, 10 for each of 100 label values: writes", value: total / took_s, unit: "per second",
      least: writesPerSecond * 0.99 },
    { name: "1,000 watches: events received in order", value: inOrder, unit: "events", least: expected },
    { name: "1,000 watches: events lost, repeated or not selected", value: lost() + others, unit: "events", most: 0 },
    { name: "1,000 watches: CPU time of the server", value: (server.cpu_s - before_s) / took_s, unit: "cores" }
  ]
}

export const idleGrowth_MB = async (server: Server, idle_s: number): Promise<number> => {
  const before_MB = server.resident_MB
  await server.client().send("POST", `/plimsoll/advance?seconds=${idle_s}`)
  return server.resident_MB - before_MB
}

type Started = Pick<Server, "ready_s" | "resident_MB">
const started = (start: Start): Promise<Started> =>
  withServer(start, ({ ready_s, resident_MB }) => ({ ready_s, resident_MB }))

const compared = (
  name: string, unit: string, [own, other]: readonly [number, number], bound: Pick<Measured, "goal" | "least" | "most">
): ReadonlyArray<Measured> => [
  { name: `${name}: profile api`, value: own, unit },
  { name: `${name}: kube-apiserver and etcd`, value: other, unit },
  { name: `${name}: ratio`, value: own / other, unit: "times", ...bound }
]

export const serveBench = async (): Promise<ReadonlyArray<Measured>> => {
  execFileSync(process.execPath, [packageFile(".toolchain/build.js"), "--cli"], { stdio: ["ignore", 2, 2] })
  const [api, cluster] = [simulated("api"), simulated("cluster")]
  // Node stores compiled code when a process exits, so each start but a user's first one finds it.
  await withServer(cluster, (server) => server.stop("SIGTERM"))
  const rounds: Array<Record<"own" | "other" | "whole", Started>> = []
  // In turns, so that other load affects all alike.
  while (rounds.length < starts) {
    rounds.push({ own: await started(api), other: await started(real), whole: await started(cluster) })
  }
  const medians = (key: keyof Started): readonly [number, number] =>
    [median(rounds.map(({ own }) => own[key])), median(rounds.map(({ other }) => other[key]))]
  const clusterStart_s = measured(rounds.map(({ whole }) => whole.ready_s))
  const [own, other] = [await withServer(api, writeCost), await withServer(real, writeCost)]
  return [
    // A part of the real start is a wait for timers, so a slow machine lengthens the simulator's start more.
    ...compared("time until ready", "s", medians("ready_s"), { most: 1 / 2, goal: { most: 1 / 3 } }),
    // The ratio is about a half, and varies with the time of the last garbage collection in either server.
    ...compared("resident memory after the start", "MB", medians("resident_MB"), { most: 0.55, goal: { most: 0.5 } }),
    // A session keeps each write in memory for its checks, whereas etcd keeps its history on disk.
    ...compared("resident memory after 12,000 writes", "MB", [own.resident_MB, other.resident_MB], { most: 2 / 3 }),
    ...compared("writes", "per CPU second", [own.perCpuSecond, other.perCpuSecond], { least: 1 }),
    ...await withServer(api, (server) => watchLoad(server, 60)),
    { name: "time until ready: profile cluster", ...clusterStart_s, unit: "s", goal: { most: 2 } },
    { name: "that time / that of kube-apiserver and etcd", value: clusterStart_s.value / medians("ready_s")[1],
      unit: "times", most: 2 / 3 },
    { name: "growth of resident memory in an idle day: profile cluster", unit: "MB", most: 100,
      value: await withServer(cluster, (server) => idleGrowth_MB(server, 86_400)) }
  ]
}
