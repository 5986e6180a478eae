/**
 * etcd: the replicated store behind the API server. This file collects the charts in etcd/<chart>.ts.
 *
 * States: see each chart: etcd.raft (role), etcd.disk (its log), etcd.member (data), etcd.snapshot,
 *         etcd.history, etcd.watch, etcd.request (client's view).
 * Time:   elections only, see etcd.raft.
 * Errors: see each chart. Leases, learners and membership changes are not modelled.
 * Source: etcd-io/etcd v3.8 and etcd-io/raft; each chart names its files.
 */
import { chart as disk } from "#model/etcd/disk.ts"
import { chart as history } from "#model/etcd/history.ts"
import { chart as member } from "#model/etcd/member.ts"
import { chart as raft } from "#model/etcd/raft.ts"
import { chart as request } from "#model/etcd/request.ts"
import { chart as snapshot } from "#model/etcd/snapshot.ts"
import { chart as watch } from "#model/etcd/watch.ts"

export const charts = {
  "etcd.raft": raft, "etcd.disk": disk, "etcd.member": member, "etcd.history": history, "etcd.watch": watch,
  "etcd.request": request, "etcd.snapshot": snapshot
} as const
