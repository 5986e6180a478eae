/** Finds the Kubernetes release of a cluster's controllers, and counts what its differences from 1.36 exempt. */
import type { Line } from "#model/events.ts"
import { committed, isChange } from "#properties/framework/history.ts"
import { defaultRelease, releaseOf } from "#model/kinds/releases.ts"
import { releaseDifferences } from "#properties/kubernetes/other-releases.ts"

const managerVersion = /\bkube-controller-manager(?:-\w+)?[/:](v[\d.]+)/

export class ClusterRelease {
  /** By the name of a difference: the cases that it has exempted. */
  readonly cases: Record<string, number> = {}
  readonly #recorded: () => string | undefined
  #ofManager: string | undefined
  /** The newest release of any kubelet. */
  #ofKubelets: string | undefined
  #ofRun: string | undefined

  /** `recorded` returns the release in a recording's header. */
  constructor(recorded: () => string | undefined) {
    this.#recorded = recorded
  }

  /** The control plane may be newer than every kubelet, so kubelets of the specified release tell nothing. */
  get release(): string | undefined {
    const ofKubelets = this.#ofKubelets === defaultRelease ? undefined : this.#ofKubelets
    return this.#recorded() ?? this.#ofManager ?? ofKubelets
  }

  /** For the report. Unlike `release`, it is also that of a simulated run, and of kubelets of the default release. */
  get shown(): string | undefined {
    return this.#ofRun ?? this.release ?? this.#ofKubelets
  }

  /** True for a trace whose first event states the release. */
  get isOfRun(): boolean {
    return this.#ofRun !== undefined
  }

  get isAssumed(): boolean {
    return (this.#ofRun ?? this.#recorded() ?? this.#ofManager) === undefined
  }

  /** `agents` has the user agent of each write, by revision. */
  onEvent(line: Line, agents?: ReadonlyMap<number, string>): void {
    if (line.event.type === "run.started") this.#ofRun = line.event.release ?? line.event.kubernetes ?? defaultRelease
    if (!isChange(line.event)) return
    const pod = committed(line, "pods")?.object
    const image = pod?.metadata.namespace === "kube-system" ? pod.spec?.containers?.[0]?.image : undefined
    for (const text of [image, agents?.get(line.event.revision)]) {
      if (typeof text === "string") this.#ofManager = releaseOf(managerVersion.exec(text)?.[1]) ?? this.#ofManager
    }
    const kubelet = releaseOf(committed(line, "nodes")?.object.status?.nodeInfo?.kubeletVersion)
    if (kubelet !== undefined && kubelet.localeCompare(this.#ofKubelets ?? "", "en", { numeric: true }) > 0) {
      this.#ofKubelets = kubelet
    }
  }

  /** Adds those of the exemptions that are differences. */
  count(exempted: Readonly<Record<string, number>>): void {
    for (const { name } of releaseDifferences) {
      if (exempted[name] !== undefined) this.cases[name] = (this.cases[name] ?? 0) + exempted[name]
    }
  }
}
