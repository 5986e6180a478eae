/** Returns the CPU seconds of this process since the call, so that other load does not change a measurement. */
export const stopwatch = (): (() => number) => {
  const began = process.cpuUsage()
  return () => {
    const { system, user } = process.cpuUsage(began)
    return (user + system) / 1e6
  }
}
