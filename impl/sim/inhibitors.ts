/**
 * Shutdown inhibitor locks. logind notifies the lock holders and proceeds once each has released its lock, exited or
 * timed out. Source: systemd.io/INHIBITOR_LOCKS.
 */
export class Inhibitors {
  readonly #holders = new Map<string, (release: () => void) => void>()
  readonly #waiting = new Set<string>()
  #onReleased: (() => void) | undefined

  hold(process: string, onShutdown: (release: () => void) => void): void {
    this.#holders.set(process, onShutdown)
  }
  /** Releases the lock of a process that has exited. */
  drop(process: string): void {
    this.#holders.delete(process)
    this.#release(process)
  }

  /** Notifies the holders. `schedule` runs a task in a process; `onReleased` is called once, possibly synchronously. */
  notifyHolders(schedule: (process: string, task: () => void) => void, onReleased: () => void): void {
    if (this.#holders.size === 0) return onReleased()
    this.#onReleased = onReleased
    for (const process of this.#holders.keys()) this.#waiting.add(process)
    for (const [process, onShutdown] of this.#holders) schedule(process, () => onShutdown(() => this.#release(process)))
  }
  #release(process: string): void {
    if (this.#waiting.delete(process) && this.#waiting.size === 0) this.proceed()
  }
  /** Proceeds with the shutdown without waiting for the remaining holders. */
  proceed(): void {
    const onReleased = this.#onReleased
    this.forget()
    onReleased?.()
  }
  /** Cancels the pending shutdown, because the machine is already down. */
  forget(): void {
    this.#onReleased = undefined
    this.#waiting.clear()
  }
}
