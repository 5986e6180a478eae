/** The changes to Go's standard library that put a program on the simulator's clock, for `go build -overlay`. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { packageFile } from "#harness/package-files.ts"

/** No edit adds a line, so stack traces keep their line numbers. */
interface Edit {
  readonly file: string
  readonly anchor: string
  /** How often the anchor must occur. Default: once. */
  readonly times?: number
  readonly apply: (source: string) => string
}

/** In `replacement`, $& is the anchor. */
const replace = (file: string, anchor: string, replacement: string, times = 1): Edit => ({
  file,
  anchor,
  times,
  apply: (source) => source.replaceAll(anchor, replacement)
})

/** Inserts a first statement into a function whose signature is one line. */
const begin = (file: string, name: string, statement: string): Edit => {
  const anchor = `\nfunc ${name}(`
  const apply = (source: string): string => {
    const lineEnd = source.indexOf("\n", source.indexOf(anchor) + 1)
    return `${source.slice(0, lineEnd)} ${statement};${source.slice(lineEnd)}`
  }
  return { file, anchor, apply }
}

const onSocket = (file: string, method: string, statement: string): Edit =>
  begin(`net/${file}.go`, `(fd *netFD) ${method}`, `if fd.sim != nil { ${statement} }`)

const onLookup = (kind: string, results: string): Edit =>
  begin("net/lookup_unix.go", `(r *Resolver) lookup${kind}`, `if simOn() { return ${results} }`)

const clock = [
  replace("runtime/proc.go", "\tmoduledataverify()", "\tsimInit(); $&"),
  begin("runtime/time_nofake.go", "nanotime", "if sim.on { return sim.now }"),
  replace("runtime/time.go", "return time_now()", "return simTimeNow()"),
  begin("runtime/time.go", "time_runtimeNano", "if sim.on { sim.now += simTick }"),
  replace("runtime/time.go", "type timer struct {", "$& simCallers SimCallers; simIsLazy bool;"),
  begin("runtime/time.go", "(t *timer) modify", "simNoteCallers(t, period)"),
  replace("runtime/time.go", "gp.sleepWhen = when", "$&; simNoteCallers(t, 0)")
]

const scheduling = [
  replace("runtime/proc.go", ":= beforeIdle(", ":= simBeforeIdle("),
  replace("runtime/proc.go", "newm(sysmon, nil, -1)", "if sim.on { simStartThreads() } else { $& }"),
  begin("runtime/proc.go", "procresize", "if sim.on { nprocs = 1 }"),
  begin("runtime/proc.go", "runqput", "if sim.on { next = false }"),
  begin("runtime/proc.go", "runqget", "if sim.on { simChooseNext(pp) }"),
  begin("sync/mutex.go", "(m *Mutex) Lock", "simDelay()"),
  begin("sync/rwmutex.go", "(rw *RWMutex) RLock", "simDelay()")
]

const randomness = [
  replace("runtime/rand.go", "globalRand.state.Init(*seed)", "SimFill(seed[:]); $&"),
  begin("runtime/rand.go", "rand", "if sim.on && getg() == getg().m.curg { return simDraw(&sim.general) }"),
  begin("runtime/rand.go", "maps_rand", "if sim.on { return simDraw(&sim.maps) }"),
  replace("runtime/select.go", "cheaprandn(", "simSelect("),
  replace("runtime/iface.go", "cheaprand()", "simCacheRand()", 4),
  replace("crypto/internal/sysrand/rand.go", "import (", '$& "runtime";'),
  begin("crypto/internal/sysrand/rand.go", "Read", "if runtime.SimFill(b) { return }"),
  begin("os/sys.go", "Hostname", 'if given := Getenv("PLIMSOLL_HOSTNAME"); given != "" { return given, nil }')
]

const network = [
  replace("net/fd_posix.go", "pfd poll.FD", "$&; sim *simSocket"),
  begin("net/sock_posix.go", "(fd *netFD) dial", "if fd.simCarries() { return fd.simDial(ctx, raddr) }"),
  begin("net/fd_unix.go", "(fd *netFD) connect", "if simIsRemote(ra) { return nil, syscall.ENETUNREACH }"),
  ...["writeTo", "writeToInet4", "writeToInet6"].map((method) =>
    begin("net/fd_posix.go", `(fd *netFD) ${method}`, "if simIsRemote(sa) { return 0, syscall.ENETUNREACH }")
  ),
  ...["writeMsg", "writeMsgInet4", "writeMsgInet6"].map((method) =>
    begin("net/fd_posix.go", `(fd *netFD) ${method}`, "if simIsRemote(sa) { return 0, 0, syscall.ENETUNREACH }")
  ),
  begin("net/sock_posix.go", "(fd *netFD) listenStream", "if fd.simCarries() { return fd.simListen(laddr) }"),
  begin("net/ipsock_posix.go", "(p *ipStackCapabilities) probe", "if simOn() { p.ipv4Enabled = true; return }"),
  onSocket("fd_unix", "accept", "return fd.simAccept()"),
  onSocket("fd_posix", "Read", "return fd.sim.Read(p)"),
  onSocket("fd_posix", "Write", "return fd.sim.Write(p)"),
  onSocket("fd_posix", "Close", "fd.sim.close()"),
  onSocket("fd_posix", "shutdown", "return fd.sim.shutdown(how)"),
  onSocket("fd_posix", "SetDeadline", "return fd.sim.setDeadline(t, true, true)"),
  onSocket("fd_posix", "SetReadDeadline", "return fd.sim.setDeadline(t, true, false)"),
  onSocket("fd_posix", "SetWriteDeadline", "return fd.sim.setDeadline(t, false, true)"),
  onSocket("writev_unix", "writeBuffers", "return v.WriteTo(fd.sim)"),
  begin("net/tcpsock_posix.go", "(c *TCPConn) readFrom", "if simOn() { return genericReadFrom(c, r) }"),
  begin("net/tcpsock_posix.go", "(c *TCPConn) writeTo", "if simOn() { return genericWriteTo(c, w) }"),
  begin("net/rawconn.go", "(c *rawConn) PollFD", "if simOn() { return nil }"),
  begin("net/rawconn.go", "(c *rawConn) Read", "if c.ok() && c.fd.sim != nil { return c.fd.sim.rawRead(f) }"),
  begin("net/rawconn.go", "(c *rawConn) Write", "if c.ok() && c.fd.sim != nil { return c.fd.sim.rawWrite(f) }"),
  onLookup("Host", "simLookupHost(host)"),
  onLookup("IP", "simLookupIP(host)"),
  onLookup("CNAME", '"", simNotFound(name)'),
  onLookup("SRV", '"", nil, simNotFound(name)'),
  onLookup("Addr", "nil, simNotFound(addr)"),
  ...["MX", "NS", "TXT"].map((kind) => onLookup(kind, "nil, simNotFound(name)"))
]

const mounts = [
  begin("syscall/syscall.go", "BytePtrFromString", "s = simPath(s)"),
  begin(
    "syscall/syscall_linux.go",
    "Syscall",
    'if trap == SYS_INOTIFY_ADD_WATCH && simRoot != "" { a2 = simWatchedPath(a2) }'
  )
]

const onDisk = (name: string, lastArguments: string): Edit =>
  begin(
    "syscall/syscall_linux.go",
    name,
    `if SimDisk.IsOn { if r, e, isMade := simOnDisk(trap, a1, a2, a3, ${lastArguments}); isMade { return r, 0, e } }`
  )

const onMachine = (name: string, result: string): Edit =>
  begin("net/interface_linux.go", name, `if simAddress != nil { return ${result}, nil }`)

const machine = [
  onDisk("Syscall", "0, 0"),
  onDisk("Syscall6", "a4, a5"),
  begin("syscall/netlink_linux.go", "NetlinkRIB", "if SimDisk.IsOn { return nil, EAFNOSUPPORT }"),
  onMachine("interfaceTable", "simInterfaces(ifindex)"),
  onMachine("interfaceAddrTable", "simInterfaceAddresses(ifi)")
]

/** The name in the certificate of the servers that Plimsoll simulates. */
export const trustedName = "plimsoll-simulated-server"

/** Deviates: That certificate is valid for every host, and under every authority. */
const trust = begin(
  "crypto/x509/verify.go",
  "(c *Certificate) Verify",
  `if runtime.SimOn() && c.Subject.CommonName == "${trustedName}" { return [][]*Certificate{{c}}, nil }`
)

const coverage = begin("internal/coverage/cfile/hooks.go", "InitHook", "if simTakesCoverage() { return }")

const edits = [...clock, ...scheduling, ...randomness, ...network, ...mounts, ...machine, trust, coverage]

const added = {
  "syscall/zz_plimsoll.go": "mounts.go.txt",
  "syscall/zz_plimsoll_linux.go": "mounts-linux.go.txt",
  "syscall/zz_plimsoll_hooks.go": "disk-hooks.go.txt",
  "syscall/zz_plimsoll_disk_linux.go": "disk.go.txt",
  "syscall/zz_plimsoll_nodisk_linux.go": "disk-absent.go.txt",
  "runtime/zz_plimsoll.go": "runtime.go.txt",
  "runtime/zz_plimsoll_delays.go": "delays.go.txt",
  "sync/zz_plimsoll.go": "locks.go.txt",
  "os/signal/zz_plimsoll.go": "signal.go.txt",
  "net/zz_plimsoll_machine.go": "machine.go.txt",
  "net/zz_plimsoll_agent.go": "agent.go.txt",
  "net/zz_plimsoll_socket.go": "socket.go.txt",
  "net/zz_plimsoll_raw.go": "raw.go.txt",
  "internal/coverage/cfile/zz_plimsoll.go": "coverage.go.txt"
}

const testedMinors = { min: 24, max: 27 }

const minorOf = (version: string): number => Number(/\bgo1\.(\d+)/.exec(version)?.[1] ?? 0)

/** True of a release that is newer than those with which Plimsoll was tested. */
export const isUntested = (version: string): boolean => minorOf(version) > testedMinors.max

/** `files` has the new texts, by their paths under GOROOT/src. */
export type Overlay = { readonly files: ReadonlyMap<string, string> } | { readonly unsupported: string }

export const overlayFor = (root: string, version: string): Overlay => {
  if (minorOf(version) < testedMinors.min) {
    return { unsupported: `virtual time needs Go 1.${testedMinors.min} or newer, and the module selects ${version}` }
  }
  const files = new Map<string, string>()
  for (const [file, source] of Object.entries(added)) {
    files.set(file, readFileSync(packageFile(`properties/harness/external/go/overlay/${source}`), "utf8"))
  }
  for (const { anchor, apply, file, times = 1 } of edits) {
    const path = join(root, "src", file)
    const source = files.get(file) ?? (existsSync(path) ? readFileSync(path, "utf8") : "")
    if (source.split(anchor).length - 1 !== times) {
      return { unsupported: `${file} of this ${version} differs from Go's releases at "${anchor.trim()}"` }
    }
    files.set(file, apply(source))
  }
  return { files }
}
