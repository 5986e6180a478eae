package main

// This file turns the events of the informers into syncs, and builds their views.

import (
	"context"
	"errors"
	"log"
	"sync"
	"time"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

type controller struct {
	clients
	jobs, pods cache.Indexer
	queue      workqueue.TypedRateLimitingInterface[key]
	memories   sync.Map // from the UID of a Job to its *memory
}

// key names a Job to sync, or a pod that may be abandoned.
type key struct {
	name  string
	isPod bool
}

// memory is what the process remembers of a Job between syncs.
type memory struct {
	jobRevision, podRevision string // of the latest writes
	backOff                  BackOff
}

func (c *controller) jobChanged(job *batch.Job) {
	c.queue.Add(key{name: cache.MetaObjectToName(job).String()})
	if now := get[batch.Job](c.jobs, cache.MetaObjectToName(job).String()); now == nil || now.UID != job.UID {
		c.memories.Delete(job.UID)
		for _, p := range inNamespace[core.Pod](c.pods, job.Namespace) {
			if meta.IsControlledBy(p, job) {
				c.podChanged(p)
			}
		}
	}
}

func (c *controller) podChanged(p *core.Pod) {
	if isTracked(p) {
		c.queue.Add(key{name: cache.MetaObjectToName(p).String(), isPod: true})
	}
	for _, job := range inNamespace[batch.Job](c.jobs, p.Namespace) {
		if meta.IsControlledBy(p, job) || meta.GetControllerOf(p) == nil && selects(job, p) {
			c.jobChanged(job)
		}
	}
}

func (c *controller) work(ctx context.Context) {
	for k, done := c.queue.Get(); !done; k, done = c.queue.Get() {
		process := c.syncJob
		if k.isPod {
			process = c.abandon
		}
		if err := process(ctx, k); err != nil {
			log.Printf("%s: %v", k.name, err)
			c.queue.AddRateLimited(k)
		} else {
			c.queue.Forget(k)
		}
		c.queue.Done(k)
	}
}

func (c *controller) syncJob(ctx context.Context, k key) error {
	// The revisions are read first, so that the objects are at least as new.
	jobRevision, podRevision := c.jobs.LastStoreSyncResourceVersion(), c.pods.LastStoreSyncResourceVersion()
	job := get[batch.Job](c.jobs, k.name)
	if job == nil {
		return nil
	}
	stored, _ := c.memories.LoadOrStore(job.UID, &memory{})
	m := stored.(*memory)
	// A sync begins only when the caches have every earlier write. So it has no expectations of earlier syncs.
	if isBefore(jobRevision, m.jobRevision) || isBefore(podRevision, m.podRevision) {
		c.queue.AddAfter(k, time.Second)
		return nil
	}
	v := &View{Cached: Cached{Job: job}, Now: time.Now().UnixMilli(), Remembered: m.backOff}
	for _, p := range inNamespace[core.Pod](c.pods, job.Namespace) {
		switch {
		case meta.IsControlledBy(p, job) && selects(job, p):
			v.Pods = append(v.Pods, p)
		case meta.IsControlledBy(p, job):
			v.Unselected = append(v.Unselected, p)
		case meta.GetControllerOf(p) == nil && selects(job, p):
			v.Orphans = append(v.Orphans, p)
		}
	}
	for _, w := range v.due() {
		if w.From > v.Now {
			c.queue.AddAfter(k, time.Duration(w.From-v.Now)*time.Millisecond)
		}
	}
	return (&jobSync{v, c.clients, m}).run(ctx)
}

// abandon removes the finalizer of a pod that no Job will count.
func (c *controller) abandon(ctx context.Context, k key) error {
	p := get[core.Pod](c.pods, k.name)
	if p == nil {
		return nil
	}
	owner := valueOr(meta.GetControllerOf(p), meta.OwnerReference{})
	if !isAbandoned(p, get[batch.Job](c.jobs, p.Namespace+"/"+owner.Name)) {
		return nil
	}
	if owner.Kind == "Job" {
		job, err := c.batch.Jobs(p.Namespace).Get(ctx, owner.Name, meta.GetOptions{})
		if err == nil && !isAbandoned(p, job) {
			return errors.New("the cache lacks the pod's Job")
		} else if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	_, err := c.writePod(ctx, p.Namespace, Write{Type: finalizerRemoved, PreviousPod: p, Pod: withTracking(p, false)})
	return err
}

func selects(job *batch.Job, p *core.Pod) bool {
	selector, err := meta.LabelSelectorAsSelector(job.Spec.Selector)
	return err == nil && selector.Matches(labels.Set(p.Labels))
}

// isBefore compares two revisions. The empty one is before all others.
func isBefore(a, b string) bool {
	order, _ := resourceversion.CompareResourceVersion(a, b)
	return order < 0 || a == "" && b != ""
}

func get[T any](store cache.Indexer, name string) *T {
	item, _, _ := store.GetByKey(name)
	object, _ := item.(*T)
	return object
}

func inNamespace[T any](store cache.Indexer, namespace string) (objects []*T) {
	items, _ := store.ByIndex(cache.NamespaceIndex, namespace)
	for _, item := range items {
		objects = append(objects, item.(*T))
	}
	return objects
}
