/** Planted bugs of the Job controller. */
import { writesOf } from "#impl/controllers/job/writes.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const plansWell = "job.sync-matches-cache"

export const bugs: ReadonlyArray<Bug> = [{
  id: "CTL-01",
  source: "kubernetes/kubernetes#27997",
  mechanism: "a Job without spec.completions never has enough pods, so every sync creates more",
  simplified: "a valid Job is enough, and no client has to bypass defaulting",
  violates: ["S-BOUND"],
  names: ["job.no-excess-active-pods", plansWell],
  about: "jobs",
  parts: {
    job: {
      writes: (job, tally, backOff, now_ms) => {
        const parallelism = job.spec.completions === undefined ? tally.active.length + 1 : job.spec.parallelism
        return writesOf({ ...job, spec: { ...job.spec, parallelism } }, tally, backOff, now_ms)
      }
    }
  }
}, {
  id: "CTL-03",
  source: "kubernetes/kubernetes#130683, pull 137210",
  mechanism: "a Job's sync reads a cache that lacks the previous sync's writes, so pods are created twice",
  violates: ["S-BOUND"],
  names: ["job.no-excess-active-pods", plansWell, 80],
  charts: ["controller.expectations"],
  about: "jobs",
  parts: { job: { mayAct: () => true, postpones: () => false } }
}, {
  id: "CTL-04",
  source: "kubernetes/kubernetes#28486, pull 99963",
  mechanism: "the Job controller leaves excess pods running after completions are reached or parallelism is lowered",
  simplified: "a lowered parallelism is enough, and the controller need not restart",
  violates: ["S-BOUND", "S-JOB1"],
  names: ["job.pods-managed-promptly", "job.converges"],
  about: "jobs",
  parts: {
    job: {
      writes: (job, tally, backOff, now_ms) => {
        const wanted = writesOf(job, tally, backOff, now_ms)
        return job.spec.suspend ? wanted : { ...wanted, writes: wanted.writes.filter(({ verb }) => verb === "create") }
      }
    }
  }
}]
