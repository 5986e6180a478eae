package main

import (
	"slices"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The limits of the decision chart. Every time in this program is in milliseconds.
const (
	podBackOff          = 10_000
	podBackOffMax       = 600_000
	expectationsTimeout = 300_000
	uncountedMax        = 500
	burstMax            = 500
)

// The types of writes.
const (
	podCreated       = "pod.created"
	podDeleted       = "pod.deleted"
	podAdopted       = "pod.adopted"
	podReleased      = "pod.released"
	finalizerRemoved = "finalizer.removed"
	statusWritten    = "status.written"
)

// The states.
const (
	ignored     = "ignored"
	finished    = "finished"
	finishing   = "finishing"
	terminating = "terminating"
	running     = "running"
)

// View is everything from which one sync of a Job decides.
type View struct {
	Cached            `json:"cached"`
	Now               int64 `json:"now_ms"`
	Unobserved        []Unobserved
	MayAwaitWrites    bool
	IsBehindOwnWrites bool
	Sync              Progress
	Remembered        BackOff
}

// Cached is what the informer caches held when the sync began.
type Cached struct {
	Job        *batch.Job  `json:"owner"`
	Pods       []*core.Pod // controlled and selected, or adopted by this sync
	Unselected []*core.Pod // controlled, but not selected
	Orphans    []*core.Pod // selected, and without a controller
}

// Unobserved is a committed creation or deletion that the caches lack.
type Unobserved struct {
	Type            string
	Pod             *core.Pod
	IsOfEarlierSync bool
	Age             int64 `json:"age_ms"`
}

// Progress is what the sync has done so far.
type Progress struct {
	Created           struct{ Surely int32 }
	Deleted           struct{ Surely []types.UID }
	Patched           []types.UID
	Written           *batch.Job
	HasConfirmedOwner bool
}

// BackOff has the number of failures since the last success, and the end of the last one.
type BackOff struct {
	Failures int
	Last     int64 `json:"last_ms"`
}

// Write is a write that the sync proposes. It has either pods or Jobs.
type Write struct {
	Type             string
	Pod, PreviousPod *core.Pod
	Job, PreviousJob *batch.Job
}

func (v *View) state() string {
	switch outcome := v.outcome(); {
	case valueOr(v.Job.Spec.ManagedBy, batch.JobControllerName) != batch.JobControllerName:
		return ignored
	case isFinished(&v.Job.Status):
		return finished
	case hasOutcome(&v.Job.Status), outcome != nil && outcome.Reason != batch.JobReasonCompletionsReached:
		return finishing
	case v.Job.DeletionTimestamp != nil:
		return terminating
	}
	return running
}

// expected returns the unobserved writes of these types that have not timed out.
func (v *View) expected(types ...string) []Unobserved {
	return filter(v.Unobserved, func(u Unobserved) bool {
		return slices.Contains(types, u.Type) && u.Age < expectationsTimeout
	})
}

func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

func every[T any](items []T, holds func(T) bool) bool {
	return len(filter(items, holds)) == len(items)
}

func valueOr[T any](pointer *T, absent T) T {
	if pointer == nil {
		return absent
	}
	return *pointer
}
