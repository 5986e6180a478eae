package main

// This file computes the status that a sync writes, and has the rule reportsPods.

import (
	"slices"
	"time"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

type counts struct{ active, ready, terminating int32 }

func countsOf(s *batch.JobStatus) counts {
	return counts{s.Active, valueOr(s.Ready, 0), valueOr(s.Terminating, 0)}
}

// counts counts the Job's pods after the creations and deletions of this sync.
func (v *View) counts() counts {
	c := counts{active: v.Sync.Created.Surely}
	for _, p := range v.Pods {
		switch {
		case isTerminating(p), isActive(p) && slices.Contains(v.Sync.Deleted.Surely, p.UID):
			c.terminating++
		case isReady(p):
			c.active++
			c.ready++
		case isActive(p):
			c.active++
		}
	}
	return c
}

func listed(s *batch.JobStatus) []types.UID {
	return slices.Concat(uncounted(s).Succeeded, uncounted(s).Failed)
}

func (v *View) isUntracked(uid types.UID) bool {
	return !slices.ContainsFunc(v.Pods, func(p *core.Pod) bool { return p.UID == uid && isTracked(p) })
}

// countsAsFailed reports whether a done pod belongs in the failed list of this status.
func (v *View) countsAsFailed(p *core.Pod, s *batch.JobStatus) bool {
	return !hasSucceeded(p) && !v.isIgnored(p) && (v.hasFailed(p) || isTrue(s, batch.JobFailureTarget))
}

// entering returns the pods that may enter uncountedTerminatedPods when the status changes from old to next.
func (v *View) entering(old, next *batch.JobStatus) (succeeded, failed []types.UID) {
	for _, p := range v.tracked(func(p *core.Pod) bool { return v.isDone(p, next) }) {
		switch {
		case slices.Contains(listed(old), p.UID):
		case hasSucceeded(p) && !v.isIndexed():
			succeeded = append(succeeded, p.UID)
		case v.countsAsFailed(p, next):
			failed = append(failed, p.UID)
		}
	}
	return succeeded, failed
}

// nextStatus returns the status that follows from the view. A pod is listed by one sync, and counted by a later one.
func (v *View) nextStatus() *batch.JobStatus {
	old, s, now := &v.Job.Status, v.Job.Status.DeepCopy(), meta.NewTime(time.UnixMilli(v.Now))
	set := func(c *batch.JobCondition) {
		c.LastProbeTime, c.LastTransitionTime = now, now
		s.Conditions = append(filter(s.Conditions, func(d batch.JobCondition) bool { return d.Type != c.Type }), *c)
	}
	c := v.counts()
	s.Active, s.Ready, s.Terminating = c.active, &c.ready, &c.terminating

	if outcome := v.outcome(); outcome != nil && !hasOutcome(s) && s.Active == 0 {
		set(outcome)
	} else if v.state() == running && v.isSuspended() != isTrue(s, batch.JobSuspended) {
		set(suspension(v.isSuspended()))
		s.StartTime = nil // A suspended Job has none, and a resumed one gets a new one.
	}
	if s.StartTime == nil && !v.isSuspended() {
		s.StartTime = &now
	}

	succeeded, failed := v.entering(old, s)
	room := max(0, uncountedMax-len(slices.DeleteFunc(listed(old), v.isUntracked)))
	update := func(list, entering []types.UID, count *int32) []types.UID {
		entering = entering[:min(room, len(entering))]
		room -= len(entering)
		*count += int32(len(filter(list, v.isUntracked)))
		return append(slices.DeleteFunc(list, v.isUntracked), entering...)
	}
	s.UncountedTerminatedPods = &batch.UncountedTerminatedPods{
		Succeeded: update(uncounted(s).Succeeded, succeeded, &s.Succeeded),
		Failed:    update(uncounted(s).Failed, failed, &s.Failed),
	}
	if v.isIndexed() {
		completed := v.completedIndexes().Difference(v.failedIndexes())
		s.CompletedIndexes, s.Succeeded = formatIndexes(completed), int32(len(completed))
	}
	if v.isPerIndex() {
		s.FailedIndexes = new(formatIndexes(v.failedIndexes()))
	}

	isAllCounted := c == counts{} && len(listed(s))+len(succeeded)+len(failed) == 0
	if outcome := interim(s); outcome != nil && isAllCounted {
		set(newCondition(finalOf[outcome.Type], outcome.Reason, outcome.Message))
		// The API server rejects a finished Job without a startTime, or with an earlier completionTime.
		s.StartTime = new(valueOr(s.StartTime, now))
		if outcome.Type == batch.JobSuccessCriteriaMet {
			s.CompletionTime = new(meta.NewTime(time.UnixMilli(max(v.Now, s.StartTime.UnixMilli()))))
		}
	}
	return s
}

func (v *View) reportsPods(w Write) conditions {
	old, s, outcome := &w.PreviousJob.Status, &w.Job.Status, v.outcome()
	before, after := uncounted(old), uncounted(s)
	succeeded, failed := v.entering(old, s)
	completed, failedIndexes := v.parseIndexes(&s.CompletedIndexes), v.failedIndexes()
	newConditions := filter(s.Conditions, func(c batch.JobCondition) bool {
		return every(old.Conditions, func(d batch.JobCondition) bool {
			return c.Type != d.Type || c.Status != d.Status || c.Reason != d.Reason || c.Message != d.Message
		})
	})
	return conditions{
		"countsPods": countsOf(s) == v.counts(),
		"listsOnlyFinishedPods": len(without(after.Succeeded, before.Succeeded, succeeded)) == 0 &&
			len(without(after.Failed, before.Failed, failed)) == 0,
		"listsEveryFinishedPod": len(v.Pods) >= uncountedMax || v.listsEveryFinishedPod(s),
		"countsDelistedPods": int(s.Failed-old.Failed) == len(without(before.Failed, after.Failed)) &&
			(v.isIndexed() || int(s.Succeeded-old.Succeeded) == len(without(before.Succeeded, after.Succeeded))),
		"delistsUntrackedPods": every(without(listed(old), listed(s), v.Sync.Patched), v.isUntracked),
		"reportsIndexes": !v.isIndexed() || v.parseIndexes(s.FailedIndexes).Equal(failedIndexes) &&
			v.completedIndexes().IsSuperset(completed) && int(s.Succeeded) == len(completed) &&
			completed.Union(failedIndexes).IsSuperset(v.completedIndexes()),
		"hasTrueOutcome": hasOutcome(old) || every(newConditions, func(c batch.JobCondition) bool {
			return finalOf[c.Type] == "" ||
				outcome != nil && c.Type == outcome.Type && c.Reason == outcome.Reason && s.Active == 0
		}),
		"reportsOutcome": s.Active > 0 || outcome == nil || hasOutcome(s) ||
			v.MayAwaitWrites && outcome.Reason != batch.JobReasonCompletionsReached,
		"finishesLast":         !isFinished(s) || every(v.Pods, isTerminal),
		"hasKubernetesWording": every(newConditions, func(c batch.JobCondition) bool { return isWorded(c, s) }),
		"followsSuspension":    v.followsSuspension(old, s),
		"hasObservedOwnWrites": !v.IsBehindOwnWrites,
	}
}

// listsEveryFinishedPod compares numbers, because a status does not say which pods it has counted.
func (v *View) listsEveryFinishedPod(s *batch.JobStatus) bool {
	cached, doneBy := &v.Job.Status, s
	if hasOutcome(cached) {
		doneBy = &batch.JobStatus{}
	}
	succeeded, failed := v.entering(cached, doneBy)
	before, after := uncounted(cached), uncounted(s)
	return int(s.Failed-cached.Failed)+len(after.Failed)-len(before.Failed) >= len(failed) && (v.isIndexed() ||
		int(s.Succeeded-cached.Succeeded)+len(after.Succeeded)-len(before.Succeeded) >= len(succeeded))
}

func (v *View) followsSuspension(old, s *batch.JobStatus) bool {
	before, c := condition(old, batch.JobSuspended), condition(s, batch.JobSuspended)
	if c.Status == before.Status {
		return true
	}
	isResumed := before.Status == core.ConditionTrue &&
		s.StartTime != nil && s.StartTime.Sub(c.LastTransitionTime.Time).Abs() <= time.Second
	return v.Job.DeletionTimestamp == nil && c.Status == suspension(v.isSuspended()).Status &&
		(v.isSuspended() && s.StartTime == nil || isResumed)
}

func without(uids []types.UID, others ...[]types.UID) []types.UID {
	return sets.List(sets.New(uids...).Delete(slices.Concat(others...)...))
}
