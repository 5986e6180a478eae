package main

// This file decides which work is due.

import (
	"slices"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Work is a kind of work that is due from a Unix time, which is 0 if it waits for nothing.
type Work struct {
	Name, Write string
	From        int64 `json:"from_ms"`
}

func (v *View) due() (due []Work) {
	// Work is due in the state that the Job has before its deadline.
	timeless := *v
	timeless.Now = 0
	state, s, c := timeless.state(), &v.Job.Status, v.counts()
	if state == ignored || state == finished {
		return nil
	}
	add := func(name, write string, from int64, isDue bool) {
		if isDue {
			due = append(due, Work{name, write, from})
		}
	}
	isLive := v.Job.DeletionTimestamp == nil
	add("adoption", podAdopted, 0, isLive && len(v.adoptable()) > 0)
	add("release", podReleased, 0, isLive && len(v.Unselected) > 0)
	add("tracking", finalizerRemoved, 0, len(v.done(s)) > 0)
	if !isLive {
		return due
	}
	add("deletion", podDeleted, 0, state == running && v.surplus() > 0 || state == finishing && c.active > 0)
	var ends []int64
	for _, i := range v.missing() {
		ends = append(ends, v.backOff(i).end())
	}
	if state == running && v.surplus() == 0 && len(ends) > 0 {
		add("creation", podCreated, slices.Min(ends), true)
	}
	// The outcome is due from the deadline, even a past one, unless the Job has an outcome without the clock.
	if deadline, ok := v.deadline(); timeless.outcome() != nil && c.active == 0 {
		add("outcome", statusWritten, 0, !hasOutcome(s))
	} else {
		add("outcome", statusWritten, deadline, ok && state == running)
	}
	add("end", statusWritten, 0, hasOutcome(s) && c == counts{})
	add("suspension", statusWritten, 0, state == running &&
		(isTrue(s, batch.JobSuspended) != v.isSuspended() || !v.isSuspended() && s.StartTime == nil))
	add("status", statusWritten, 0, countsOf(s) != c || slices.ContainsFunc(listed(s), v.isUntracked))
	return due
}

func (v *View) adoptable() []*core.Pod {
	return filter(v.Orphans, func(p *core.Pod) bool { return p.DeletionTimestamp == nil })
}

// done returns the tracked pods that are done by this status.
func (v *View) done(s *batch.JobStatus) []*core.Pod {
	return filter(v.Pods, func(p *core.Pod) bool { return isTracked(p) && v.isDone(p, s) })
}

// isAbandoned reports whether no Job will count a tracked pod. job has the name of the pod's controller, or is nil.
// The pods of a finished Job lose their finalizers in its sync instead.
func isAbandoned(p *core.Pod, job *batch.Job) bool {
	owner := meta.GetControllerOf(p)
	return isTracked(p) && (owner == nil ||
		owner.Kind == "Job" && p.DeletionTimestamp != nil && (job == nil || !meta.IsControlledBy(p, job)))
}
