package main

import (
	"context"
	"errors"
	"strconv"
	"time"

	"example.com/elector"
)

const (
	leaseName = "example"
	leaseUID  = "6f1c2a9e-3b7d-4c58-9e20-5a4d8b1f7c63"
	latency   = 5 * time.Millisecond
)

var errUnavailable = errors.New("the store is unavailable")

// memoryStore is an elector.Store that records each committed change in the trace.
type memoryStore struct {
	clock    *virtualClock
	trace    *trace
	isDown   bool
	revision int
	lease    elector.Lease
}

func (s *memoryStore) Get(ctx context.Context) (elector.Lease, error) {
	if err := s.request(ctx); err != nil {
		return elector.Lease{}, err
	}
	if s.revision == 0 {
		return elector.Lease{}, elector.ErrNotFound
	}
	return s.lease, nil
}

func (s *memoryStore) CompareAndSwap(ctx context.Context, lease elector.Lease) error {
	if err := s.request(ctx); err != nil {
		return err
	}
	if lease.ResourceVersion != s.lease.ResourceVersion {
		return elector.ErrConflict
	}
	event := object{"type": "object.created", "resource": "leases", "key": "/registry/leases/default/" + leaseName}
	if s.revision > 0 {
		event["type"], event["previous"] = "object.updated", s.object()
	}
	s.revision++
	s.lease = elector.Lease{ResourceVersion: strconv.Itoa(s.revision), Spec: lease.Spec}
	event["revision"], event["object"] = s.revision, s.object()
	s.trace.add(s.clock.elapsed, "etcd", "leader-election.lease", leaseUID, event)
	return nil
}

// request takes the time of one request, and fails during an outage. It does not time out.
func (s *memoryStore) request(ctx context.Context) error {
	s.clock.Sleep(context.WithoutCancel(ctx), latency)
	if s.isDown {
		return errUnavailable
	}
	return nil
}

// object returns the Lease as an API server would.
func (s *memoryStore) object() object {
	metadata := object{
		"name":              leaseName,
		"namespace":         "default",
		"uid":               leaseUID,
		"resourceVersion":   s.lease.ResourceVersion,
		"creationTimestamp": epoch.Format(time.RFC3339),
	}
	return object{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": s.lease.Spec}
}
