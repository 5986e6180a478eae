package main

// This file has the terms that describe a Job with its pods.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

func (v *View) isIndexed() bool {
	return valueOr(v.Job.Spec.CompletionMode, "") == batch.IndexedCompletion
}
func (v *View) isPerIndex() bool    { return v.Job.Spec.BackoffLimitPerIndex != nil }
func (v *View) isSuspended() bool   { return valueOr(v.Job.Spec.Suspend, false) }
func (v *View) completions() int    { return int(valueOr(v.Job.Spec.Completions, 1)) }
func (v *View) active() []*core.Pod { return filter(v.Pods, isActive) }

// tracked returns the tracked pods with this result, except those with an invalid index.
func (v *View) tracked(hasResult func(*core.Pod) bool) []*core.Pod {
	return filter(v.Pods, func(p *core.Pod) bool { return isTracked(p) && v.isValid(p) && hasResult(p) })
}

func uncounted(s *batch.JobStatus) batch.UncountedTerminatedPods {
	return valueOr(s.UncountedTerminatedPods, batch.UncountedTerminatedPods{})
}

func (v *View) newlyFinished() (succeeded, failed []*core.Pod) {
	listed := uncounted(&v.Job.Status)
	return v.tracked(func(p *core.Pod) bool { return hasSucceeded(p) && !slices.Contains(listed.Succeeded, p.UID) }),
		v.tracked(func(p *core.Pod) bool { return v.hasFailed(p) && !slices.Contains(listed.Failed, p.UID) })
}

func (v *View) successes() int {
	if v.isIndexed() {
		return len(v.completedIndexes())
	}
	succeeded, _ := v.newlyFinished()
	return int(v.Job.Status.Succeeded) + len(uncounted(&v.Job.Status).Succeeded) + len(succeeded)
}

func (v *View) failures() int {
	_, failed := v.newlyFinished()
	failed = slices.DeleteFunc(failed, v.isIgnored)
	return int(v.Job.Status.Failed) + len(uncounted(&v.Job.Status).Failed) + len(failed)
}

func (v *View) wants() int {
	parallelism := int(valueOr(v.Job.Spec.Parallelism, 1))
	switch {
	case v.isSuspended():
		return 0
	case v.Job.Spec.Completions != nil:
		return max(0, min(parallelism, v.completions()-v.successes()))
	case v.successes() > 0:
		return len(v.active())
	}
	return parallelism
}

// missing returns the index of each missing pod. These are the pending indexes, or -1 if the Job is not Indexed.
func (v *View) missing() (indexes []int) {
	present := filter(v.Pods, func(p *core.Pod) bool {
		return isActive(p) || isTerminating(p) && v.waitsForTerminating()
	})
	count := max(0, v.wants()-len(present))
	if !v.isIndexed() {
		return slices.Repeat([]int{-1}, count)
	}
	taken := indexesOf(present).Union(v.completedIndexes()).Union(v.failedIndexes())
	for i := 0; i < v.completions() && len(indexes) < count; i++ {
		if !taken.Has(i) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func (v *View) surplus() int {
	active, kept := v.active(), v.wants()
	if v.isIndexed() {
		kept = min(kept, len(indexesOf(filter(active, v.isValid))))
	}
	return max(0, len(active)-kept)
}

// isDone reports whether the pod may be recorded and lose its finalizer, given this status.
func (v *View) isDone(p *core.Pod, s *batch.JobStatus) bool {
	return v.Job.DeletionTimestamp != nil || hasOutcome(s) || hasSucceeded(p) ||
		v.hasFailed(p) && p != v.awaitsReplacement(index(p))
}

// awaitsReplacement returns the failed pod that holds the failures of this index, or nil.
func (v *View) awaitsReplacement(i int) *core.Pod {
	failed := v.tracked(func(p *core.Pod) bool { return v.isPerIndex() && index(p) == i && v.hasFailed(p) })
	if len(failed) == 0 || v.completedIndexes().Has(i) || v.failedIndexes().Has(i) || indexesOf(v.active()).Has(i) {
		return nil
	}
	last := failed[0]
	for _, p := range failed {
		if v.backOffAfter(p).Failures >= v.backOffAfter(last).Failures && end(p) >= end(last) {
			last = p
		}
	}
	return last
}

// backOff returns the back-off of the Job, or with backoffLimitPerIndex that of this index.
func (v *View) backOff(i int) BackOff {
	if v.isPerIndex() {
		return v.backOffAfter(v.awaitsReplacement(i))
	}
	succeeded, failed := v.newlyFinished()
	b := v.Remembered
	if len(succeeded) > 0 {
		b = BackOff{}
	}
	slices.SortFunc(failed, func(p, q *core.Pod) int { return cmp.Compare(end(p), end(q)) })
	for _, p := range failed {
		if every(succeeded, func(success *core.Pod) bool { return end(p) > end(success) }) {
			b = BackOff{b.Failures + 1, end(p)}
		}
	}
	return b
}

func (v *View) backOffAfter(p *core.Pod) BackOff {
	if p == nil {
		return BackOff{}
	}
	counted, ignored := v.failuresAfter(p)
	return BackOff{counted + ignored, end(p)}
}

// end returns when the back-off ends, or 0 without failures.
func (b BackOff) end() int64 {
	if b.Failures <= 0 {
		return 0
	}
	return b.Last + min(int64(podBackOff)<<min(b.Failures-1, 32), podBackOffMax)
}

func (v *View) completedIndexes() sets.Set[int] {
	return v.parseIndexes(&v.Job.Status.CompletedIndexes).Union(indexesOf(v.tracked(hasSucceeded)))
}

func (v *View) failedIndexes() sets.Set[int] {
	failsIndex := func(p *core.Pod) bool {
		action, _ := v.action(p)
		counted, _ := v.failuresAfter(p)
		return v.isPerIndex() && v.hasFailed(p) && (action == batch.PodFailurePolicyActionFailIndex ||
			!v.isIgnored(p) && counted > int(*v.Job.Spec.BackoffLimitPerIndex))
	}
	return v.parseIndexes(v.Job.Status.FailedIndexes).Union(indexesOf(v.tracked(failsIndex)))
}

func indexesOf(pods []*core.Pod) sets.Set[int] {
	indexes := sets.New[int]()
	for _, p := range pods {
		indexes.Insert(index(p))
	}
	return indexes
}

// parseIndexes returns the valid indexes among intervals such as "1,3-5".
func (v *View) parseIndexes(intervals *string) sets.Set[int] {
	indexes := sets.New[int]()
	for interval := range strings.SplitSeq(valueOr(intervals, ""), ",") {
		var first, last int
		n, _ := fmt.Sscanf(interval, "%d-%d", &first, &last)
		for i := first; n > 0 && i <= max(first, last) && i < v.completions(); i++ {
			indexes.Insert(i)
		}
	}
	return indexes
}

func formatIndexes(indexes sets.Set[int]) string {
	var text strings.Builder
	for _, i := range sets.List(indexes) {
		if !indexes.Has(i - 1) {
			text.WriteString("," + strconv.Itoa(i))
		} else if !indexes.Has(i + 1) {
			text.WriteString("-" + strconv.Itoa(i))
		}
	}
	return strings.TrimPrefix(text.String(), ",")
}
