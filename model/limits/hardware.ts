/** Timers and bounds of machines, their supervisors, disks and the network between them. */

// Boot chain of a physical machine. Stages vary; a stage outside its bounds is a defect.
export const post_ms_min = 15_000 // ASSUMED: rack servers self-test in 15–60 s once memory is trained
export const post_ms_max = 60_000 // ASSUMED
export const bootLoader_ms_min = 2_000 // ASSUMED: GRUB's default time-out is 5 s, most fleets shorten it
export const bootLoader_ms_max = 5_000 // GRUB_TIMEOUT=5
export const kernel_ms_min = 2_000 // ASSUMED: systemd-analyze "kernel" + "initrd" on servers
export const kernel_ms_max = 8_000 // ASSUMED
export const units_ms_min = 3_000 // ASSUMED: systemd-analyze "userspace" until container runtime and kubelet start
export const units_ms_max = 15_000 // ASSUMED
export const panicTimeout_ms = 10_000 // kernel.panic = 10, set by the kubelet; cm/container_manager_linux.go, v1.36
export const watchdogTimeout_ms = 30_000 // ASSUMED: iTCO_wdt's default; drivers/watchdog/iTCO_wdt.c, Linux 6.12
export const bmcStart_ms_min = 5_000 // ASSUMED: after the mains return
export const bmcStart_ms_max = 20_000 // ASSUMED
/** How long a BMC is unavailable after a reset. Its host keeps running. */
export const bmcReset_ms_min = 60_000 // ASSUMED
export const bmcReset_ms_max = 180_000 // ASSUMED
/** From a BMC command to its effect on the host. */
export const bmcCommand_ms_min = 1_000 // ASSUMED
export const bmcCommand_ms_max = 5_000 // ASSUMED
/** The BMC cuts the power this long after an ignored soft power-off. */
export const softOffTimeout_ms = 180_000 // softPowerOffTimeout; baremetal-operator provisioner/ironic/ironic.go
/** From the first throttling to the trip (PROCHOT to THERMTRIP), after cooling has failed. */
export const trip_ms_min = 5_000 // ASSUMED
export const trip_ms_max = 60_000 // ASSUMED
/** A throttled machine alternates between stalling and running, for these durations. */
export const throttledStall_ms_min = 50 // ASSUMED
export const throttledStall_ms_max = 2_000 // ASSUMED
export const throttledRun_ms_min = 500 // ASSUMED
export const throttledRun_ms_max = 8_000 // ASSUMED
/** The total time for which inhibitors may delay a shutdown. */
export const inhibitDelay_ms_max = 40_000 // InhibitDelayMaxSec, which the kubelet sets to the sum of its periods
export const stopTimeout_ms = 90_000 // DefaultTimeoutStopSec=90s; systemd-system.conf(5), v257
/** Between the service manager's start and that of the last of its units. */
export const unitStart_ms_max = 500 // ASSUMED

// The supervisor of a process that ended by itself.
export const restartDelay_ms = 1_000 // ASSUMED: between RestartSec=100ms (systemd) and 10 s (kubeadm's kubelet)
export const restartDelayFactor = 2 // RestartSteps; systemd.service(5), v254
export const restartDelay_ms_max = 30_000 // ASSUMED: RestartMaxDelaySec
/** A process that ran this long starts again from the shortest delay. */
export const restartDelayReset_ms = 60_000 // ASSUMED

// A network card that flaps.
export const carrierLost_ms_min = 100 // ASSUMED
export const carrierLost_ms_max = 5_000 // ASSUMED
export const carrierFound_ms_min = 1_000 // ASSUMED: ports come up in 1 to 30 s
export const carrierFound_ms_max = 20_000 // ASSUMED

// Virtual machines.
/** How long a live migration pauses the machine. */
export const migrationPause_ms_min = 100 // ASSUMED
export const migrationPause_ms_max = 10_000 // ASSUMED: mostly below a second; longer where much memory is written
/** The notice before a spot instance is reclaimed: Google and Azure, then Amazon. */
export const spotNotices_ms: ReadonlyArray<number> = [30_000, 120_000] // the providers' notices for spot instances

// Network: one-way latencies, distributed as min + (max - min) × u³, so mostly near the minimum.
export const latency_us_min = 100 // ASSUMED: within one site
export const latency_us_max = 2_000 // ASSUMED
export const loopback_us_min = 15 // ASSUMED
export const loopback_us_max = 60 // ASSUMED
export const duplicationProbability = 0.001 // ASSUMED: raft resends over a second stream
export const duplicateDelay_us_max = 20_000 // ASSUMED
export const retransmission_ms = 200 // TCP_RTO_MIN; include/net/tcp.h, Linux 6.12
/**
 * Longest that a stalled stream waits after its link came back.
 * Deviates: TCP retransmission backs off to at most 5 s; Linux goes up to 120 s. (row outage-timing)
 */
export const retransmission_ms_max = 5_000 // ASSUMED: shorter than the keep-alive, so that healing is visible
export const synRetries_ms: ReadonlyArray<number> = [1_000, 3_000, 7_000, 15_000] // tcp_syn_retries; tcp(7)
export const dialTimeout_ms = 30_000 // net.Dialer{Timeout: 30s}; client-go transport/cache.go, v1.36

// Disk.
export const sync_us_min = 300 // ASSUMED: datacentre SSD with power-loss protection
export const sync_us_max = 8_000 // ASSUMED: below etcd's recommended 10 ms for p99; etcd.io/docs/v3.6/op-guide/hardware
export const slowSync_us_min = 100_000 // ASSUMED: a failing disk, cloud throttling
export const slowSync_us_max = 2_000_000 // ASSUMED
export const diskCapacity_bytes = 100_000_000_000 // ASSUMED
/** The probability that a power loss tears the record that is being written. */
export const tornProbability = 0.5 // ASSUMED

// Registry of images.
export const pull_ms_min = 300 // ASSUMED
export const pull_ms_max = 8_000 // ASSUMED
export const pullRefused_ms = 200 // ASSUMED: the registry's 404 or the refused connection
/**
 * The lowest rate of a machine's clock relative to simulated time, in a valid input. ASSUMED within what leader
 * election tolerates (renewDeadline 10 s against leaseDuration 15 s; "clock skew rate" in leaderelection.go, v1.36).
 */
export const slowestClock = 0.8
/** The highest such rate. Two rates strictly between these differ by a factor of less than 1.5. */
export const fastestClock = 1.2 // ASSUMED, as slowestClock
