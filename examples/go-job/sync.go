package main

// This file performs the work of one sync. It sends no write that the rules refuse.

import (
	"context"
	"errors"
	"fmt"
	"slices"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

type jobSync struct {
	*View
	clients
	memory *memory
}

func (s *jobSync) run(ctx context.Context) error {
	switch s.state() {
	case ignored:
		return nil
	case finished:
		return s.untrack(ctx, filter(slices.Concat(s.Pods, s.Unselected), isTracked))
	}
	for _, step := range []struct {
		work string
		do   func(context.Context) error
	}{{"adoption", s.adopt}, {"release", s.release}, {"deletion", s.delete}} {
		// Past its deadline, a Job must lose its active pods before it gets its outcome.
		if s.isDue(step.work) || step.work == "deletion" && s.state() == finishing {
			if err := step.do(ctx); err != nil {
				return err
			}
		}
	}
	// A quota can refuse creations for a long time, so their failure does not hold up the status.
	return errors.Join(s.create(ctx), s.report(ctx))
}

func (s *jobSync) isDue(name string) bool {
	return slices.ContainsFunc(s.due(), func(w Work) bool { return w.Name == name && w.From <= s.Now })
}

func (s *jobSync) adopt(ctx context.Context) error {
	job, err := s.batch.Jobs(s.Job.Namespace).Get(ctx, s.Job.Name, meta.GetOptions{})
	if err != nil {
		return err
	}
	s.Sync.HasConfirmedOwner = job.UID == s.Job.UID && job.DeletionTimestamp == nil
	for _, p := range s.adoptable() {
		adopted := withTracking(withoutOwner(p, s.Job.UID), true)
		adopted.OwnerReferences = append(adopted.OwnerReferences, s.reference())
		if err := s.write(ctx, Write{Type: podAdopted, PreviousPod: p, Pod: adopted}); err != nil {
			return err
		}
		s.Pods = append(s.Pods, adopted)
	}
	return nil
}

func (s *jobSync) release(ctx context.Context) (err error) {
	for _, p := range s.Unselected {
		released := withTracking(withoutOwner(p, s.Job.UID), false)
		err = errors.Join(err, s.write(ctx, Write{Type: podReleased, PreviousPod: p, Pod: released}))
	}
	return err
}

func (s *jobSync) delete(ctx context.Context) error {
	victims, isSurplus := s.active(), s.state() == running
	if isSurplus {
		victims = s.surplusPods()
	}
	for _, p := range victims {
		if isSurplus && isTracked(p) {
			untracked := withTracking(p, false)
			if err := s.write(ctx, Write{Type: finalizerRemoved, PreviousPod: p, Pod: untracked}); err != nil {
				return err
			}
			p = untracked
		}
		if err := s.write(ctx, Write{Type: podDeleted, PreviousPod: p, Pod: p}); err != nil {
			return err
		}
	}
	return nil
}

// surplusPods chooses first the pods with an invalid or repeated index, and then by the order of deletion.
func (s *jobSync) surplusPods() []*core.Pod {
	pods := s.active()
	slices.SortFunc(pods, func(a, b *core.Pod) int { return s.compareForDeletion(b, a, 1) })
	var useful, useless []*core.Pod
	seen := sets.New[int]()
	for _, p := range pods {
		if !s.isValid(p) || s.isIndexed() && seen.Has(index(p)) {
			useless = append(useless, p)
		} else {
			useful = append(useful, p)
		}
		seen.Insert(index(p))
	}
	return append(useful, useless...)[len(pods)-s.surplus():]
}

func (s *jobSync) create(ctx context.Context) error {
	if !s.isDue("creation") {
		return nil
	}
	for _, i := range s.missing() {
		// The rules hold back a pod beyond the burst, and one whose index is in its back-off.
		if w := (Write{Type: podCreated, Pod: s.newPod(i)}); s.allows(w) {
			if err := s.write(ctx, w); err != nil {
				return err
			}
		}
	}
	return nil
}

// report writes the status if it has changed, and then untracks the pods that it has recorded.
func (s *jobSync) report(ctx context.Context) error {
	job := &batch.Job{ObjectMeta: s.Job.ObjectMeta, Spec: s.Job.Spec, Status: *s.nextStatus()}
	if !equality.Semantic.DeepEqual(job.Status, s.Job.Status) {
		if err := s.write(ctx, Write{Type: statusWritten, PreviousJob: s.Job, Job: job}); err != nil {
			return err
		}
	}
	s.memory.backOff = s.backOff(-1)
	return s.untrack(ctx, filter(s.done(&job.Status), func(p *core.Pod) bool {
		return s.isRecorded(p, &job.Status) && !slices.Contains(s.Sync.Patched, p.UID)
	}))
}

func (s *jobSync) untrack(ctx context.Context, pods []*core.Pod) (err error) {
	for _, p := range pods {
		err = errors.Join(err, s.write(ctx, Write{Type: finalizerRemoved, PreviousPod: p, Pod: withTracking(p, false)}))
	}
	return err
}

// write sends a write if the rules allow it, and notes it in the view and in the memory.
func (s *jobSync) write(ctx context.Context, w Write) error {
	if !s.allows(w) {
		return fmt.Errorf("the state %s refuses %s: %v", s.state(), w.Type, s.unmet(w))
	}
	if w.Type == statusWritten {
		job, err := s.batch.Jobs(s.Job.Namespace).UpdateStatus(ctx, w.Job, meta.UpdateOptions{})
		if err == nil {
			s.Sync.Written, s.memory.jobRevision = job, job.ResourceVersion
		}
		return err
	}
	p, err := s.writePod(ctx, s.Job.Namespace, w)
	if err != nil {
		return err
	}
	switch w.Type {
	case podCreated:
		s.Sync.Created.Surely++
		s.Unobserved = append(s.Unobserved, Unobserved{Type: w.Type, Pod: p})
	case podDeleted:
		s.Sync.Deleted.Surely = append(s.Sync.Deleted.Surely, p.UID)
		s.Unobserved = append(s.Unobserved, Unobserved{Type: w.Type, Pod: p})
	default:
		s.Sync.Patched = append(s.Sync.Patched, p.UID)
	}
	if isBefore(s.memory.podRevision, p.ResourceVersion) {
		s.memory.podRevision = p.ResourceVersion
	}
	return nil
}
