package main

// This file decides whether the view allows a write.

import (
	"cmp"
	"maps"
	"slices"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// conditions says, by name, whether each condition of a rule holds.
type conditions map[string]bool

var rules = []struct {
	name, write string
	states      []string
	check       func(*View, Write) conditions
}{
	{"adoptsOrphan", podAdopted, []string{running, finishing}, (*View).adoptsOrphan},
	{"releasesPod", podReleased, []string{running, finishing}, (*View).releasesPod},
	{"createsMissingPod", podCreated, []string{running}, (*View).createsMissingPod},
	{"deletesSurplusPod", podDeleted, []string{running}, (*View).deletesSurplusPod},
	{"deletesActivePod", podDeleted, []string{finishing}, (*View).deletesActivePod},
	{"untracksSurplusPod", finalizerRemoved, []string{running}, (*View).untracksSurplusPod},
	{"untracksRecordedPod", finalizerRemoved, []string{running, finishing, terminating}, (*View).untracksRecordedPod},
	{"releasesTerminatingPod", finalizerRemoved, []string{running, finishing}, (*View).releasesTerminatingPod},
	{"", finalizerRemoved, []string{finished}, func(*View, Write) conditions { return nil }},
	{"reportsPods", statusWritten, []string{running, finishing, terminating}, (*View).reportsPods},
}

// unmet returns the unmet conditions of each rule that applies to the write.
func (v *View) unmet(w Write) map[string][]string {
	unmet, state := map[string][]string{}, v.state()
	for _, rule := range rules {
		if rule.write == w.Type && slices.Contains(rule.states, state) {
			holds := rule.check(v, w)
			names := filter(slices.Sorted(maps.Keys(holds)), func(name string) bool { return !holds[name] })
			if !slices.Contains(names, "applies") {
				unmet[rule.name] = names
			}
		}
	}
	return unmet
}

func (v *View) allows(w Write) bool {
	for _, names := range v.unmet(w) {
		if len(names) == 0 {
			return true
		}
	}
	return false
}

func (v *View) adoptsOrphan(w Write) conditions {
	orphan := withUID(v.Orphans, w.Pod.UID)
	return conditions{
		"isAdoptable":         orphan != nil && orphan.DeletionTimestamp == nil,
		"hasConfirmedOwner":   v.Sync.HasConfirmedOwner,
		"refersToOwner":       v.refersToOwner(w.Pod),
		"changesOneReference": changesOneReference(w),
	}
}

func (v *View) releasesPod(w Write) conditions {
	return conditions{
		"isUnselected":        withUID(v.Unselected, w.Pod.UID) != nil,
		"changesOneReference": changesOneReference(w),
	}
}

func (v *View) releasesTerminatingPod(w Write) conditions {
	p := withUID(v.Unselected, w.Pod.UID)
	return conditions{"applies": p != nil && w.Pod.DeletionTimestamp != nil}
}

func (v *View) deletesActivePod(w Write) conditions {
	p := v.thePod(w)
	return conditions{"isActive": p != nil && isActive(p), "hasObservedOwnWrites": !v.IsBehindOwnWrites}
}

func (v *View) deletesSurplusPod(w Write) conditions {
	c := v.removesSurplus(v.thePod(w))
	c["isUntracked"] = !isTracked(w.PreviousPod)
	return c
}

func (v *View) untracksSurplusPod(w Write) conditions {
	c := v.removesSurplus(v.thePod(w))
	c["applies"] = v.surplus() > 0
	return c
}

func (v *View) removesSurplus(p *core.Pod) conditions {
	return conditions{
		"isSurplus":            p != nil && isActive(p) && v.surplus() > len(v.expected(podDeleted)),
		"ranksFirst":           p == nil || v.surplus() == 0 || v.ranksFirst(p),
		"meetsExpectations":    v.meetsExpectations(),
		"hasObservedOwnWrites": !v.IsBehindOwnWrites,
	}
}

func (v *View) ranksFirst(p *core.Pod) bool {
	others := filter(v.active(), func(q *core.Pod) bool { return q != p })
	before := filter(others, func(q *core.Pod) bool { return v.compareForDeletion(q, p, 4) < 0 })
	return !v.isValid(p) || v.isIndexed() && indexesOf(others).Has(index(p)) || len(before) < v.surplus()
}

func (v *View) untracksRecordedPod(w Write) conditions {
	latest := *v
	latest.Job = cmp.Or(v.Sync.Written, v.Job)
	p, s := v.thePod(w), &latest.Job.Status
	return conditions{"isDone": p != nil && v.isDone(p, s), "isRecorded": p == nil || latest.isRecorded(p, s)}
}

func (v *View) isRecorded(p *core.Pod, s *batch.JobStatus) bool {
	switch {
	case !v.isValid(p), slices.Contains(uncounted(s).Failed, p.UID):
		return true
	case !hasSucceeded(p):
		return !v.countsAsFailed(p, s)
	case v.isIndexed():
		return v.parseIndexes(&s.CompletedIndexes).Has(index(p)) || v.parseIndexes(s.FailedIndexes).Has(index(p))
	}
	return slices.Contains(uncounted(s).Succeeded, p.UID)
}

func (v *View) meetsExpectations() bool {
	return every(v.expected(podCreated, podDeleted), func(u Unobserved) bool { return !u.IsOfEarlierSync })
}

func (v *View) refersToOwner(p *core.Pod) bool {
	return equality.Semantic.DeepEqual(meta.GetControllerOf(p), new(v.reference()))
}

func changesOneReference(w Write) bool {
	a, b := withTracking(w.PreviousPod, false), withTracking(w.Pod, false)
	b.ResourceVersion, b.ManagedFields = a.ResourceVersion, a.ManagedFields
	changedTheRest := func(r meta.OwnerReference) bool {
		return !equality.Semantic.DeepEqual(withoutOwner(a, r.UID), withoutOwner(b, r.UID))
	}
	return !equality.Semantic.DeepEqual(a, b) &&
		!every(slices.Concat(a.OwnerReferences, b.OwnerReferences), changedTheRest)
}

// thePod returns the cached pod that has the name of the written one, or nil.
func (v *View) thePod(w Write) *core.Pod {
	return cmp.Or(filter(v.Pods, func(p *core.Pod) bool { return p.Name == w.Pod.Name })...)
}

func withUID(pods []*core.Pod, uid types.UID) *core.Pod {
	return cmp.Or(filter(pods, func(p *core.Pod) bool { return p.UID == uid })...)
}

// withTracking returns a copy of the pod with or without the tracking finalizer.
func withTracking(p *core.Pod, tracked bool) *core.Pod {
	p = p.DeepCopy()
	p.Finalizers = filter(p.Finalizers, func(f string) bool { return f != batch.JobTrackingFinalizer })
	if tracked {
		p.Finalizers = append(p.Finalizers, batch.JobTrackingFinalizer)
	}
	return p
}

// withoutOwner returns a copy of the pod without a reference to this owner.
func withoutOwner(p *core.Pod, owner types.UID) *core.Pod {
	p = p.DeepCopy()
	p.OwnerReferences = filter(p.OwnerReferences, func(r meta.OwnerReference) bool { return r.UID != owner })
	return p
}
