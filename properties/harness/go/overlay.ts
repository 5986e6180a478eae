/** The changes to Go's standard library that put a program on the simulator's clock, for `go build -overlay`. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { packageFile } from "#properties/harness/package-files.ts"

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
  begin("runtime/proc.go", "runqget", "if sim.on { simChooseNext(pp) }")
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
  begin("net/sock_posix.go", "(fd *netFD) dial", "if fd.simCarries() { return fd.simDial(raddr) }"),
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

const edits = [...clock, ...scheduling, ...randomness, ...network, ...mounts]

const added = {
  "syscall/zz_plimsoll.go": "mounts.go.txt",
  "syscall/zz_plimsoll_linux.go": "mounts-linux.go.txt",
  "runtime/zz_plimsoll.go": "runtime.go.txt",
  "net/zz_plimsoll_agent.go": "agent.go.txt",
  "net/zz_plimsoll_socket.go": "socket.go.txt"
}

const supportedVersion = /^go1\.2[4-6](?!\d)/

/** `files` has the new texts, by their paths under GOROOT/src. */
export type Overlay = { readonly files: ReadonlyMap<string, string> } | { readonly unsupported: string }

export const overlayFor = (root: string, version: string): Overlay => {
  if (!supportedVersion.test(version)) {
    return { unsupported: `virtual time needs Go 1.24 to 1.26, and the module selects ${version}` }
  }
  const files = new Map<string, string>()
  for (const [file, source] of Object.entries(added)) {
    files.set(file, readFileSync(packageFile(`properties/harness/go/overlay/${source}`), "utf8"))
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
