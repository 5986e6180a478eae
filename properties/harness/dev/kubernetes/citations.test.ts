import { expect, it } from "vitest"
import { citedChanges, citedIn, declarationsIn } from "#harness/dev/kubernetes/citations.ts"

const job = (body, retries = 5) => `package job

const maxRetries = ${retries}

func (c *Controller) syncJob(key string) error {
\t${body}
}

func isDone() bool { return true }

func (c *Controller) sync() {
\t${body}
}
`
const path = "kubernetes/pkg/controller/job/job_controller.go"
const earlier = [
  ...declarationsIn(path, job("return nil")),
  ...declarationsIn("kubernetes/pkg/controller/cronjob/controller.go", job("return nil"))
]
const changes = (citation, later) =>
  citedChanges(citedIn(new Map([["job.ts", citation]]), earlier), declarationsIn(path, later)).map(
    ({ declaration, successor }) => `${declaration.name} ${successor === undefined ? "vanished" : "changed"}`
  )
const header =
  "/**\n * Source: pkg/controller/job maxRetries,\n * syncJob, v1.36.\n * Deviates: isDone is not read.\n */"

it("lists a cited function or constant that has changed or vanished, and not its namesake in another package", () => {
  expect(changes(header, job("return err"))).toEqual(["syncJob changed"])
  expect(changes(header, job("return nil", 6))).toEqual(["maxRetries changed"])
  expect(changes(header, "package job\n")).toEqual(["maxRetries vanished", "syncJob vanished"])
})

it("ignores a change of comments, log statements or white space", () => {
  expect(changes(header, job('// Done.\n\tlogger.V(4).Info("done")\n\treturn  nil // Always.'))).toEqual([])
})

it("takes an English word for a function only after the name of its file", () => {
  expect(changes("// Source: each sync in pkg/controller/job", job("return err"))).toEqual([])
  expect(changes("// Source: pkg/controller/job/job_controller.go sync", job("return err"))).toEqual(["sync changed"])
})
