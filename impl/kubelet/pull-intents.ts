/**
 * Records on disk which pulls are in progress. A restarted kubelet cannot tell which credentials an unfinished pull
 * used, so it pulls that image again.
 * Source: pkg/kubelet/images/pullmanager RecordPullIntent, MustAttemptImagePull, v1.36.
 * Deviates: A pull goes on if its intent cannot be written, and `imagePullPolicy: Never` accepts any present image.
 * A failed pull also verifies the image, where Kubernetes pulls it until one succeeds. (row runtime-failures)
 */
import { Effect } from "effect"
import type { Disk } from "#impl/ports.ts"

const file = "kubelet/pull-intents"

export class PullIntents {
  readonly #disk: Disk["Service"]
  /** The images whose pull an earlier kubelet did not see end. */
  readonly #unverified: Set<string>

  constructor(disk: Disk["Service"], unverified: ReadonlyArray<string>) {
    this.#disk = disk
    this.#unverified = new Set(unverified)
  }

  static load(disk: Disk["Service"]): Effect.Effect<PullIntents> {
    return Effect.match(disk.read(file), {
      onSuccess: (records) =>
        new PullIntents(
          disk,
          records.map(({ data }) => data as string)
        ),
      onFailure: () => new PullIntents(disk, [])
    })
  }

  isUnverified(image: string): boolean {
    return this.#unverified.has(image)
  }

  /** Keeps an intent on disk while `pull` runs. */
  during<A, E>(image: string, pull: Effect.Effect<A, E>): Effect.Effect<A, E> {
    const end = Effect.suspend(() => {
      this.#unverified.delete(image)
      return this.#write([...this.#unverified])
    })
    return Effect.andThen(this.#write([...this.#unverified, image]), Effect.ensuring(pull, end))
  }

  #write(images: ReadonlyArray<string>): Effect.Effect<void> {
    const records = images.map((data) => ({ data, checksum: 0 }))
    return Effect.ignore(this.#disk.replace(file, records, 0))
  }
}
