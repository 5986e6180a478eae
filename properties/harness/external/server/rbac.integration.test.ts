/** Users and RBAC in a served cluster, with a real kubectl. */
import { execFile } from "node:child_process"
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { served } from "#properties/testing/served.ts"

it("gives kubectl a token with the permissions of its ServiceAccount", async () => {
  const [{ finish, remove, server }, out] = [await served(undefined, { rbac: true }), newDirectory()]
  onTestFinished(() => {
    server.close()
    remove()
    rmSync(out, { recursive: true })
  })
  writeFileSync(join(out, "kubeconfig"), kubeconfigOf(server))
  /** Returns all output. The server runs in this process, so the call must not block. */
  const kubectl = (command: string) => new Promise<string>((resolve) => execFile("kubectl",
    ["--kubeconfig", join(out, "kubeconfig"), "--cache-dir", join(out, "cache"), ...command.split(" ")],
    (error, stdout, stderr) => resolve((stdout + stderr || String(error)).trim())))
  const user = "system:serviceaccount:default:op"
  expect(await kubectl("create serviceaccount op")).toContain("created")
  expect(await kubectl("create rolebinding op --clusterrole view --serviceaccount default:op")).toContain("created")
  const token = await kubectl("create token op")
  expect(await kubectl(`auth whoami --token ${token}`)).toMatch(new RegExp(`^Username +${user}$`, "m"))
  expect(await kubectl(`get serviceaccount op -o name --token ${token}`)).toBe("serviceaccount/op")
  expect(await kubectl(`get secrets --token ${token}`)).toBe("Error from server (Forbidden): secrets is forbidden: "
    + `User "${user}" cannot list resource "secrets" in API group "" in the namespace "default"`)
  expect(await kubectl(`auth can-i list deployments --as ${user}`)).toBe("yes")
  expect(await kubectl(`auth can-i list deployments --as ${user} -n kube-system`)).toBe("no")
  expect(await kubectl(`auth can-i --list --as ${user}`)).toMatch(/^pods\/log +\[\] +\[\] +\[get list watch\]$/m)
  expect(await kubectl("auth whoami --as bob --as-group a,b --as-group c")).toContain("[a,b c system:authenticated]")
  const { result, trace } = await finish()
  expect(result.broken).toBeUndefined()
  expect(trace).not.toContain(token)
})
