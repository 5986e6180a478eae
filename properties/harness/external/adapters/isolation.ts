/**
 * Starts an adapter that must not touch the host, such as a kubelet. Its fakes are not enough, because any library can
 * make a raw system call. So it runs as an unprivileged user without capabilities, in user, mount, network, IPC and UTS
 * namespaces of its own, and its root is a directory of its own. The Go package go/isolation verifies this from inside.
 *
 * Of the host it sees the shared libraries, /dev/null and its own /proc/self. It has no PID namespace, which would need
 * a second process between it and Plimsoll, so it could signal other processes of its user.
 */
import { chownSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { Effect } from "effect"
import { childProcess } from "#harness/processes/child.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { namespaceRequirements } from "#harness/external/private-network.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"

export interface Isolation {
  /** Becomes the process's root. It must exist, and serve no other purpose. */
  readonly root: string
  /** An IPv4 address for the loopback interface, for a program that looks for its node's address. */
  readonly address?: string | undefined
  /** Texts by file name, which the process finds in its root. */
  readonly files?: Readonly<Record<string, string>>
}

/** The id of the Unix user `nobody`. If Plimsoll runs as root, the process runs as this user. */
const unprivileged = 65_534
/** The process's user as it sees it. It differs from `unprivileged`, which is how it sees every other user. */
const innerUser = 1_000
const namespaces = ["user", "mnt", "net", "ipc", "uts"]

/** The binary is opened first, and the root is entered, because the unprivileged user may not reach their paths. */
const opening = 'cd "$1" && exec 4<"$2" && shift 2 && PATH="$PATH:/usr/sbin:/sbin" exec "$@"'

/** Runs in the new namespaces, with the capabilities that their creator has there. */
const mounting = `
set -e
[ -z "$1" ] || ip address add "$1/32" dev lo
shift
mkdir -p dev proc/self tmp
: >>dev/null
mount --no-mtab --no-canonicalize --bind /dev/null dev/null
mount --no-mtab --no-canonicalize --bind "/proc/$$" proc/self
for libraries in lib lib64 usr/lib usr/lib64; do
  [ -d "/$libraries" ] || continue
  mkdir -p "$libraries"
  mount --no-mtab --no-canonicalize --rbind "/$libraries" "$libraries"
done
export TMPDIR=/tmp HOME=/
exec "$@"`

/** A program that starts under an id other than 0 loses all capabilities. */
const entering = ["unshare", `--map-user=${innerUser}`, `--map-group=${innerUser}`, "--root=.", "/proc/self/fd/4"]

const isRoot = (): boolean => process.geteuid?.() === 0

/** What go/isolation compares itself with: the root that it must have, and the namespaces that it must not be in. */
const expectationFor = (root: string): string => {
  const { dev, ino } = statSync(root, { bigint: true })
  return [`${dev}:${ino}`, ...namespaces.map((name) => readlinkSync(`/proc/self/ns/${name}`))].join(" ")
}

const prepare = ({ files = {}, root }: Isolation): void => {
  const paths = Object.entries(files).map(([name, text]) => {
    const path = join(root, name)
    // An earlier process may have left a link under this name.
    rmSync(path, { force: true })
    writeFileSync(path, text, { flag: "wx", mode: 0o600 })
    return path
  })
  if (isRoot()) for (const path of [...paths, root]) chownSync(path, unprivileged, unprivileged)
}

/**
 * Prepares the root, and returns the command that runs `command` in it. Every step replaces the one before, so the
 * child's pid is the program's, and it keeps descriptors 0 to 3. Paths in its arguments are paths below the root.
 * Throws BadInput.
 */
export const isolated = (command: ReadonlyArray<string>, isolation: Isolation): ReadonlyArray<string> => {
  const [binary = "", ...args] = command
  const { address = "", root } = isolation
  if (process.platform !== "linux") {
    throw new BadInput({
      message: "this adapter runs only in Linux namespaces; use a Linux machine or virtual machine"
    })
  }
  let expectation: string
  try {
    prepare(isolation)
    expectation = expectationFor(root)
  } catch (error) {
    throw new BadInput({ message: `cannot prepare ${root} for an unprivileged user: ${describeFileError(error)}` })
  }
  const user = isRoot() ? [`--reuid=${unprivileged}`, `--regid=${unprivileged}`, "--clear-groups"] : []
  return [
    ...["/bin/sh", "-c", opening, "isolation", root, resolve(binary)],
    ...["env", `PLIMSOLL_ISOLATION=${expectation}`],
    ...["setpriv", "--no-new-privs", ...user],
    ...["unshare", "--map-root-user", "--mount", "--net", "--ipc", "--uts"],
    ...["/bin/sh", "-c", mounting, "isolation", address],
    ...entering,
    ...args
  ]
}

/** Fails with the cause if this machine cannot isolate a process. Call it before a build, which takes minutes. */
export const requireIsolation = (component: string): Effect.Effect<void, BadInput> =>
  Effect.gen(function* () {
    const root = yield* temporaryDirectory("isolation")
    const command = yield* Effect.try({
      try: () => isolated(["/bin/sh", "-c", ":"], { root, address: "192.0.2.1" }),
      catch: (error) => error as BadInput
    })
    const child = yield* childProcess({ command, stdio: ["ignore", "ignore", "pipe"], isGroup: true })
    let cause = ""
    child.process.stderr!.on("data", (chunk: Buffer) => (cause += chunk.toString()))
    if ((yield* child.closed).code === 0) return
    return yield* new BadInput({
      message:
        `the real ${component} runs only in namespaces of its own, which this machine did not give it: ` +
        `${cause.trim()}\n${namespaceRequirements}`
    })
  }).pipe(Effect.scoped)
