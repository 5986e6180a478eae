/** Values for keys that charts commonly have, by the key's name. */
import { createHash } from "node:crypto"
import { isEmpty, type KeyPath, type Setting, type Trust } from "#harness/modes/manifests/values/setting.ts"

/** Every generated name has this word, so that a finding can tell it from the chart's own. */
export const generatedWord = "varied"

const hashOf = (path: KeyPath): Buffer => createHash("sha256").update(path.join()).digest()

/** A name that only this key gets, so that the output shows where its value went. */
export const wordFor = (path: KeyPath): string => {
  const name = path.findLast((key) => /[a-z]/i.test(key)) ?? "key"
  const stem = name.toLowerCase().replace(/[^a-z0-9]/g, "")
  return `${generatedWord}-${stem.slice(0, 12)}-${hashOf(path).toString("hex", 0, 2)}`
}

/** The generated names in a value or a text. */
export const wordsIn = (value: unknown): ReadonlyArray<string> => {
  const text = typeof value === "string" ? value : JSON.stringify(value ?? null)
  return [...new Set(text.match(/varied-[a-z0-9]+-[0-9a-f]{4}/g))]
}

type Entry = readonly [name: RegExp, value: (word: string, path: KeyPath) => unknown, trust: Trust]

const container = (name: string): object => ({ name, image: `example.com/${name}:1` })
const term = { matchExpressions: [{ key: "kubernetes.io/os", operator: "In", values: ["linux"] }] }

const collections: ReadonlyArray<Entry> = [
  [/(?:match|selector)labels$/i, (word) => ({ [word]: "a" }), "guess"],
  // A template that does not quote the second value makes it a boolean.
  [
    /(?:annotations|labels)$/i,
    (word) => ({ [`example.com/${word}`]: "a", [`example.com/${word}-2`]: "true" }),
    "choice"
  ],
  [/nodeSelector$/i, () => ({ "example.com/varied-pool": "a", "example.com/varied-size": "b" }), "choice"],
  [/resources$/i, () => ({ requests: { cpu: "10m", memory: "8Mi" }, limits: { memory: "64Gi" } }), "example"],
  [/securityContext$/i, () => ({ runAsUser: 1000, runAsGroup: 1000 }), "example"],
  [
    /^affinity$/i,
    () => ({ nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } } }),
    "example"
  ],
  [/^(?:startup|readiness|liveness)Probe$/, () => ({ tcpSocket: { port: 8_080 }, periodSeconds: 7 }), "derived"],
  [/dnsConfig$/i, () => ({ options: [{ name: "ndots", value: "2" }], searches: ["example.com"] }), "example"],
  [/lifecycle(?:Hooks)?$/i, () => ({ preStop: { exec: { command: ["sleep", "1"] } } }), "example"],
  [
    /tolerations$/i,
    (word) => [
      { key: word, operator: "Exists" },
      { key: `${word}-2`, operator: "Exists" }
    ],
    "example"
  ],
  [
    /topologySpread(?:Constraints)?$/i,
    () => [{ maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" }],
    "example"
  ],
  [/pullSecrets$/i, (word) => [{ name: word }], "example"],
  [/envFrom$/i, (word) => [{ secretRef: { name: word } }], "example"],
  [/env(?:s|Vars)?$/i, (word) => [{ name: word, value: "a" }], "example"],
  [/volumes$/i, () => [{ name: generatedWord, emptyDir: {} }], "example"],
  [/mounts$/i, () => [{ name: generatedWord, mountPath: `/${generatedWord}` }], "example"],
  [/(?:containers|sidecars)$/i, (word) => [container(word)], "example"],
  [/hostAliases$/i, (word) => [{ ip: "192.0.2.1", hostnames: [word] }], "example"],
  [/(?:args|flags|command)$/i, (word) => [`--${word}`, `--${word}-2=a`], "example"],
  [/(?:ranges|cidrs)$/i, () => ["192.0.2.0/24", "198.51.100.0/24"], "example"],
  [/IPs$/, () => ["192.0.2.1"], "example"],
  [/ipFamilies$/, () => ["IPv4"], "example"],
  [/(?:hostnames|namespaces)$/i, (word) => [word, `${word}-2`], "example"],
  [/parentRefs$/, (word) => [{ name: word }], "example"],
  [/relabelings$/i, (word) => [{ action: "drop", regex: word }], "example"],
  [
    /(?:objects|manifests|deploy)$/i,
    (word) => [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: word } }],
    "example"
  ]
]

const scalars: ReadonlyArray<Entry> = [
  [/^(?:enabled?$|create$|automount)/, () => true, "choice"],
  [/(?:name|namespace)Override$/i, (word) => word, "choice"],
  [/IP$/, () => "192.0.2.1", "example"],
  [/(?:^p|P)ort$|^nodePort/, (_, path) => portFor(path), "example"],
  [/(?:seconds|limit|replicas|(?<!ac)count|available)$/i, () => 1, "example"],
  [/(?:interval|timeout|period|duration)$/i, () => "30s", "example"],
  [/size$/i, () => "2Gi", "example"],
  [/trafficPolicy$/i, () => "Local", "example"],
  [/^dnsPolicy$/, () => "ClusterFirst", "example"],
  [/pullPolicy$/i, () => "Always", "example"],
  [/ipFamilyPolicy$/, () => "SingleStack", "example"],
  [/^sessionAffinity$/, () => "ClientIP", "example"],
  [/(?:digest|sha)$/i, () => `sha256:${"a".repeat(64)}`, "example"],
  [/(?:url|endpoint)$/i, (word) => `https://${word}.example.com`, "example"],
  [/tag$/i, () => "99.0.0", "example"],
  [/subPath$/i, (word) => word, "example"],
  [/(?:path|dir)$/i, (word) => `/${word}`, "example"],
  [
    /(?:name|namespace|secret|claim|class|configMap|host|domain|key|password|user|account|token|registry)$/i,
    (word) => word,
    "example"
  ]
]

/** The alternatives that Kubernetes has for a default. */
const alternatives: ReadonlyArray<ReadonlyArray<string>> = [
  ["ClusterIP", "NodePort", "LoadBalancer"],
  ["ReadWriteOnce", "ReadWriteMany"]
]

/** Each key gets a port of its own, so that two of them do not collide. */
const portFor = (path: KeyPath): number => 30_000 + (hashOf(path).readUInt16BE() % 2_768)

const otherNumbers = (path: KeyPath, value: number, isPort: boolean): ReadonlyArray<number> => {
  if (isPort) return value === 0 ? [] : [portFor(path)]
  return [...new Set([value + 1, 0, 3])].filter((other) => other !== value)
}

export interface NamedKey {
  readonly path: KeyPath
  /** Its own name, or that of the field into which a template writes it. */
  readonly name: string
  /** Its default. */
  readonly held: unknown
  /** True if a template copies the value, so that it has the shape that Kubernetes gives the field. */
  readonly isCopied: boolean
}

export const typicalValues = ({ held, isCopied, name, path }: NamedKey): ReadonlyArray<Setting> => {
  const word = wordFor(path)
  const settings = (trust: Trust, values: ReadonlyArray<unknown>): ReadonlyArray<Setting> =>
    values.map((value) => ({ path, value, trust }))
  if (typeof held === "boolean") return settings("choice", [!held])
  const isPort = /(?:^p|P)ort$/.test(name)
  if (typeof held === "number") return settings(isPort ? "choice" : "example", otherNumbers(path, held, isPort))
  const offered = alternatives.find((all) => all.includes(held as string))
  if (offered !== undefined)
    return settings(
      "choice",
      offered.filter((other) => other !== held)
    )

  const isUntyped = held === undefined || held === null
  const fits = ([pattern, valueFor]: Entry): boolean => {
    const value = valueFor(word, path)
    if (!pattern.test(name)) return false
    if (isUntyped || held === "") return isUntyped || typeof value !== "object"
    return typeof value === typeof held && Array.isArray(value) === Array.isArray(held)
  }
  const [, valueFor, trust] = [...collections, ...scalars].find(fits) ?? []
  if (valueFor === undefined || trust === undefined) return []
  const value = valueFor(word, path)
  // A list replaces its default, and a probe cannot get a second handler.
  if ((Array.isArray(held) || trust === "derived") && !isEmpty(held)) return []
  const isShapeKnown = typeof value !== "object" || isCopied || (trust === "choice" && !isUntyped)
  return settings(isShapeKnown ? trust : "guess", [value])
}
