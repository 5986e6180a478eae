import { describe, expect, it } from "vitest"
import { BadRow, gpuResource, modelLabel, openb } from "#harness/generate/openb.ts"

const nodes = { file: "nodes.csv",
  text: "sn,cpu_milli,memory_mib,gpu,model\nn-0,32000,262144,0,\nn-1,64000,262144,2,P100\n" }
const header = "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,"
  + "creation_time,deletion_time,scheduled_time"
const pods = (...rows: ReadonlyArray<string>) => ({ file: "pods.csv", text: [header, ...rows].join("\n") })
const good = "p-0,12000,16384,1,460,P100|T4,LS,Running,100,1100,100"

const failure = (rows: ReadonlyArray<string>): BadRow => {
  try {
    openb(nodes, pods(...rows), { seed: 1 })
  } catch (error) {
    if (error instanceof BadRow) return error
    throw error
  }
  throw new Error("it was accepted")
}

describe("openb", () => {
  it("reads nodes and pods; times are divided by the speed-up", () => {
    const { input, neverFit } = openb(nodes, pods(good, "p-1,1000,1024,0,0,,BE,Failed,1100,1200,"),
      { seed: 1, speedup: 10 })
    const [first, second] = input.operations
    expect(input.topology.workers[1])
      .toMatchObject({ capacity: { cpu: "64000m", [gpuResource]: "2" }, labels: { [modelLabel]: "P100" } })
    expect(second!.at_ms - first!.at_ms).toBe(100_000)
    expect(first).toMatchObject({ type: "pod.create", name: "p-0", spec: {
      restartPolicy: "Never", containers: [{ image: "job:1", args: ["--run-ms=100000", "--exit-code=0"],
        resources: { requests: { cpu: "12000m", memory: "16384Mi", [gpuResource]: "1" },
          limits: { [gpuResource]: "1" } } }] } })
    expect(JSON.stringify(first)).toContain('"values":["P100","T4"]')
    expect(neverFit).toEqual([])
    expect(input.faults.length).toBeGreaterThan(0)
  })

  it("reduces the cluster unless the whole one is requested", () => {
    const topologyOf = (wholeCluster: boolean) =>
      openb(nodes, pods(good), { seed: 1, faults: false, wholeCluster }).input.topology
    const { disabled, nodeHeartbeat_s, store, ...rest } = topologyOf(false)
    expect([store, nodeHeartbeat_s, disabled?.includes("kube-proxy")]).toEqual(["abstract", 60, true])
    expect(topologyOf(true)).toEqual(rest)
  })

  it("takes no more nodes than a cluster may have", () => {
    const rows = Array.from({ length: 5_001 }, (_, i) => `n-${i},1000,1024,0,`)
    const many = { ...nodes, text: ["sn,cpu_milli,memory_mib,gpu,model", ...rows].join("\n") }
    expect(() => openb(many, pods(good), { seed: 1 })).toThrow(/nodes.csv:5002: .* more nodes than the limit of 5,000/)
    const { input: { topology } } = openb(many, pods(good), { seed: 1, machines: 5_000, faults: false })
    expect(topology.workers.length).toBe(5_000)
  })

  it("creates a Job for each row on request", () => {
    const { input: { operations: [job] } } = openb(nodes, pods(good), { seed: 1, asJobs: true })
    const { input: { operations: [pod] } } = openb(nodes, pods(good), { seed: 1 })
    expect(job).toEqual({ ...pod, type: "job.create", spec: { template: { spec: (pod as { spec: object }).spec } } })
  })

  it("names the pods that fit on no node", () => {
    const rows = [good, "big,99000,1,0,0,,LS,Running,0,1,0", "gpus,1,1,8,1000,,LS,Running,0,1,0",
      "model,1,1,1,1000,A10,LS,Running,0,1,0"]
    expect(openb(nodes, pods(...rows), { seed: 1 }).neverFit).toEqual(["big", "gpus", "model"])
  })

  it.each([
    ["a word for a number", [good, "p-1,many,1,0,0,,LS,Running,0,1,0"], 3, "cpu_milli", "whole number"],
    ["an end before the beginning", ["p-1,1,1,0,0,,LS,Running,5,1,0"], 2, "deletion_time",
      "not before creation_time (5)"],
    ["the same name twice", [good, good], 3, "name", "no other row"],
    ["a name that Kubernetes refuses", ["P_1,1,1,0,0,,LS,Running,0,1,0"], 2, "name", "lower-case"],
    ["a share of no GPU", ["p-1,1,1,0,500,,LS,Running,0,1,0"], 2, "num_gpu", "at least 1"],
    ["a row that is too short", [good, "p-1,1"], 3, "(the whole row)", "as many fields as the header"],
    ["no row", [], 2, "name", "at least one row"]
  ])("reports the line and column of: %s", (_, rows, line, column, expected) => {
    const error = failure(rows)
    expect([error.file, error.line, error.column]).toEqual(["pods.csv", line, column])
    expect(error.expected).toContain(expected)
  })

  it("names a missing column", () => {
    expect(() => openb({ file: "n.csv", text: "sn,cpu_milli\na,1\n" }, pods(good), { seed: 1 }))
      .toThrow("n.csv:1: column memory_mib")
  })

  it("assumes times and GPU models for the short column set, and says so", () => {
    const text = "name,cpu_milli,memory_mib,num_gpu,gpu_milli\na,1,1,2,1000\nb,1,1,1,500\n"
    const { assumed, input: { operations } } = openb(nodes, { file: "p.csv", text }, { seed: 1 })
    expect(operations.map(({ at_ms }) => at_ms)).toEqual([10_000, 11_000])
    expect(JSON.stringify(operations[1])).toContain("--run-ms=60000")
    expect(assumed).toEqual([expect.stringMatching(/1 s apart, and run for 60 s$/), expect.stringMatching(/any GPU/)])
    expect(openb(nodes, pods(good), { seed: 1 }).assumed).toEqual([])
  })

  const read = (text: string, most?: number) =>
    openb(nodes, { file: "p.csv", text }, { seed: 1, faults: false, ...(most && { pods: most }) }).input.operations
  const plain = `${header}\n${good}\np-1,1000,1024,0,0,,BE,Failed,1100.5,1234567,\n`
  const semicolons = plain.replaceAll(",", ";")

  it.each([
    ["semicolons", semicolons], ["tabs", plain.replaceAll(",", "\t")],
    ["pipes", plain.replace("P100|T4", "\"P100|T4\"").replaceAll(",", "|")],
    ["a sep= line", `sep=:\n${plain.replaceAll(",", ":")}`],
    ["other spellings of the header", plain.replace(header, header.toUpperCase().replaceAll("_", " "))],
    ["title rows", `Pods of "prod", by name\n,,,\n\n${plain}`],
    ["empty rows", plain.replaceAll("\n", "\n,,,,,,,,,,\n\n  \n")],
    ["trailing separators", plain.replaceAll("\n", ",,\n")],
    ["quotes and blanks", plain.replace(/[^,\n]+/g, " \"$&\" ")],
    ["a line break in a column that is not read", plain.replace("Running", "\"Run\nning\"")],
    ["a decimal comma", semicolons.replace("1100.5", "1100,5")],
    ["a quoted decimal comma", plain.replace("1100.5", "\"1100,5\"")],
    ["whole numbers with decimals", plain.replace("12000", "12000.0")],
    ["an exponent", plain.replace("16384", "1.6384E+04")],
    ["points between thousands", semicolons.replace("1100.5", "1.100,5").replace("16384", "16.384,0")
      .replace("1024", "1.024")],
    ["commas between thousands", plain.replace("1234567", "\"1,234,567\"").replace("1024", "\"1,024\"")],
    ["blanks between thousands", semicolons.replace("1234567", "1\u00a0234\u00a0567")]
  ])("reads a table with %s", (_, text) => {
    expect(read(text)).toEqual(read(plain))
    expect(read(text, 1)).toEqual(read(plain, 1))
  })

  it.each([
    ["an ambiguous comma", semicolons.replace("1100.5", "1,100"), /p.csv:3: column creation_time: .* 1100 or 1.1;/],
    ["an ambiguous point", semicolons.replace("1100.5", "1100").replace("12000", "12.000"), /12 or 12000;/],
    ["both decimal marks", semicolons.replace("1234567", "1234567,5").replace("12000", "12,000"), /unambiguous/],
    ["a rounded exponent", plain.replace("1234567", "1.23E+06"), /deletion_time: .* found "1.23E\+06"/],
    ["a row of totals", `${plain}Total,1,1,0,0,,,,0,1,`, /p.csv:4: column name/],
    ["a fraction of a MiB", plain.replace("16384", "16.5"), /column memory_mib: expected a whole number/],
    ["an unquoted decimal comma", plain.replace("1100.5", "1100,5"), /p.csv:3: .*as many fields/],
    ["a bad row below a title", `Pods\n\n${plain.replace("1024", "x")}`, /p.csv:5: column memory_mib/],
    ["an open quote", plain.replace("BE", "\"BE"), /quoted as in RFC 4180/],
    ["one time only", plain.replace("deletion_time", "end"), /both creation_time and deletion_time/],
    ["a repeated column", plain.replace("qos", "Name"), /column name: expected one column of this name/],
    ["the table of nodes", nodes.text, /this is a table of nodes, for --nodes/],
    ["a manifest", "apiVersion: v1\nkind: Pod\nmetadata:\n  name: p\n", /this is a manifest; expected a CSV table/],
    ["kubectl's table", "NAME   READY   STATUS\np      1/1     Running\n", /a table printed by kubectl/],
    ["a spreadsheet", "PK\u0003\u0004 [Content_Types].xml", /this is a spreadsheet/], ["nothing", "", /is empty/]
  ])("rejects %s", (_, text, message) => expect(() => read(text)).toThrow(message))

  it("rejects a table beyond a limit, unless only its first rows are read", () => {
    const many = `${header}\n${`${good}\n`.repeat(150_001)}`
    expect(() => read(many)).toThrow(/p.csv:150002: .* more pods than the limit of 150,000/)
    expect(read(many, 1)).toHaveLength(1)
    expect(() => read(plain + ",".repeat(2 << 20))).toThrow("a row is longer than the limit of 1 MiB")
    expect(() => read(plain + ",\n".repeat(100_001))).toThrow("limit of 100,000")
  })

  it("reads a workload of the size of the published one", () => {
    const machines = Array.from({ length: 1523 }, (_, i) => `n-${i},96000,786432,${i % 2 === 0 ? "0," : "8,V100M32"}`)
    const rows = Array.from({ length: 8152 }, (_, i) =>
      `p-${i},${1000 + i},4096,${i % 3 === 0 ? "1,460" : "0,0"},,LS,Running,${i * 1500},${i * 1500 + 600},${i * 1500}`)
    const { input, neverFit } = openb({ ...nodes, text: ["sn,cpu_milli,memory_mib,gpu,model", ...machines].join("\n") },
      pods(...rows), { seed: 1, speedup: 1000, faults: false })
    expect([input.topology.workers.length, input.operations.length, neverFit]).toEqual([1523, 8152, []])
  })
})
