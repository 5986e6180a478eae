package elector

import (
	"context"
	"errors"
)

// Lease is the part of a coordination.k8s.io/v1 Lease that an elector uses.
type Lease struct {
	ResourceVersion string
	Spec            LeaseSpec
}

// LeaseSpec has the JSON of a Lease's spec.
type LeaseSpec struct {
	HolderIdentity       string `json:"holderIdentity"`
	LeaseDurationSeconds int    `json:"leaseDurationSeconds"`
	AcquireTime          string `json:"acquireTime"`
	RenewTime            string `json:"renewTime"`
	LeaseTransitions     int    `json:"leaseTransitions"`
}

// microTime is the layout of AcquireTime and RenewTime.
const microTime = "2006-01-02T15:04:05.000000Z07:00"

// The errors of a Store.
var (
	ErrNotFound = errors.New("the Lease does not exist")
	ErrConflict = errors.New("the Lease has another resourceVersion")
)

// Store holds one Lease.
type Store interface {
	// Get returns the Lease, or ErrNotFound.
	Get(ctx context.Context) (Lease, error)
	// CompareAndSwap writes the Lease if the stored one has the same ResourceVersion, and otherwise returns
	// ErrConflict. An empty ResourceVersion creates the Lease.
	CompareAndSwap(ctx context.Context, lease Lease) error
}
