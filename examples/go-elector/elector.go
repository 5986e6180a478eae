// Package elector is a leader elector that follows Plimsoll's chart leader-election.elector.
package elector

import (
	"context"
	"errors"
	"time"
)

// ErrLost is the result of Run when no renewal succeeded within the renew deadline.
var ErrLost = errors.New("leader election lost")

// jitter is the specification's electionJitter.
const jitter = 1.2

// Clock is an elector's source of time.
type Clock interface {
	Now() time.Time
	// Sleep returns after d, or earlier when ctx is canceled.
	Sleep(ctx context.Context, d time.Duration)
}

// Config describes one candidate. Every field but PlantMistake is required.
type Config struct {
	Limits
	RetryPeriod time.Duration
	Identity    string
	Store       Store
	Clock       Clock
	Random      func() float64 // A number in [0, 1).
	// Lead starts the leader's work. The function that it returns must stop the work before it returns.
	Lead func() (stop func())
	// Record receives each step, with the time since Run was called.
	Record func(clock time.Duration, e Event)
	// PlantMistake makes a leader give up after its first failed renewal, without consulting the Machine.
	PlantMistake bool
}

type elector struct {
	Config
	machine    Machine
	origin     time.Time
	observed   string        // The resourceVersion that was last read.
	observedAt time.Duration // When that version was first read.
}

// Run competes for the Lease and then leads. It returns ErrLost if it loses the Lease. If ctx is canceled, it stops
// the work, releases the Lease, and returns the error of the release, if any.
func Run(ctx context.Context, config Config) error {
	e := &elector{Config: config, machine: NewMachine(config.Limits), origin: config.Clock.Now()}
	if err := e.step(e.event("elector.started")); err != nil {
		return err
	}
	for !e.tryAcquire(ctx) {
		e.Clock.Sleep(ctx, time.Duration(float64(e.RetryPeriod)*(1+jitter*e.Random())))
		if ctx.Err() != nil {
			return nil
		}
	}
	stop := e.Lead()
	err := e.keepRenewing(ctx)
	stop()
	switch {
	case errors.Is(err, ErrLost):
		e.Record(e.now(), e.event("elector.lost"))
		return err
	case err != nil:
		return err
	}
	if err := e.step(e.event("elector.stopped")); err != nil {
		return err
	}
	return e.release(context.WithoutCancel(ctx))
}

// tryAcquire makes one attempt to become the leader.
func (e *elector) tryAcquire(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, e.requestTimeout())
	defer cancel()
	began := e.now()
	lease, err := e.Store.Get(ctx)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return false
	}
	if lease.ResourceVersion != e.observed {
		e.observed, e.observedAt = lease.ResourceVersion, e.now()
	}
	acquired, spec := e.event("elector.acquired"), &lease.Spec
	switch {
	case err != nil:
		acquired.How = "created"
	case spec.HolderIdentity == e.Identity:
		acquired.How = "own"
	case spec.HolderIdentity == "":
		acquired.How = "free"
		spec.LeaseTransitions++
	case e.now()-e.observedAt >= time.Duration(spec.LeaseDurationSeconds)*time.Second:
		acquired.How = "expired"
		spec.LeaseTransitions++
	default:
		return false
	}
	if !e.machine.Allows(e.now(), acquired) {
		return false
	}
	spec.HolderIdentity, spec.LeaseDurationSeconds = e.Identity, int(e.LeaseDuration.Seconds())
	spec.AcquireTime, spec.RenewTime = e.timestamp(), e.timestamp()
	if e.Store.CompareAndSwap(ctx, lease) != nil {
		return false
	}
	acquired.Transitions, acquired.TookMs = &spec.LeaseTransitions, e.millisecondsSince(began)
	return e.step(acquired) == nil
}

// keepRenewing returns nil when ctx is canceled, and ErrLost as soon as the Machine allows the leader to give up.
func (e *elector) keepRenewing(ctx context.Context) error {
	for {
		e.Clock.Sleep(ctx, min(e.RetryPeriod, e.timeLeft()))
		if ctx.Err() != nil {
			return nil
		}
		began := e.now()
		var err error
		if e.timeLeft() > 0 && e.tryRenew(ctx) {
			err = e.step(Event{Type: "elector.renewed", TookMs: e.millisecondsSince(began)})
		} else if e.machine.State() == Leading {
			err = e.step(Event{Type: "elector.renewFailed"})
		}
		if err != nil {
			return err
		}
		if e.machine.Allows(e.now(), e.event("elector.lost")) {
			return ErrLost
		}
		if e.PlantMistake && e.machine.State() == Renewing {
			return ErrLost
		}
	}
}

// tryRenew makes one attempt to renew the Lease, which ends by the renew deadline.
func (e *elector) tryRenew(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, min(e.requestTimeout(), e.timeLeft()))
	defer cancel()
	lease, err := e.Store.Get(ctx)
	if err != nil || lease.Spec.HolderIdentity != e.Identity {
		return false
	}
	lease.Spec.RenewTime = e.timestamp()
	return e.Store.CompareAndSwap(ctx, lease) == nil
}

// release clears the Lease's holder, unless the Lease names another candidate.
func (e *elector) release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, e.requestTimeout())
	defer cancel()
	lease, err := e.Store.Get(ctx)
	if err != nil || lease.Spec.HolderIdentity != e.Identity {
		return err
	}
	lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds, lease.Spec.RenewTime = "", 1, e.timestamp()
	if err := e.Store.CompareAndSwap(ctx, lease); err != nil {
		return err
	}
	return e.step(Event{Type: "elector.released"})
}

// step applies an event to the Machine, and records it if the Machine accepts it.
func (e *elector) step(event Event) error {
	now := e.now()
	if err := e.machine.Apply(now, event); err != nil {
		return err
	}
	e.Record(now, event)
	return nil
}

func (e *elector) event(eventType string) Event  { return Event{Type: eventType, Identity: e.Identity} }
func (e *elector) now() time.Duration            { return e.Clock.Now().Sub(e.origin) }
func (e *elector) timeLeft() time.Duration       { return max(0, e.machine.Deadline()-e.now()) }
func (e *elector) requestTimeout() time.Duration { return e.RenewDeadline / 2 }
func (e *elector) timestamp() string             { return e.Clock.Now().UTC().Format(microTime) }

func (e *elector) millisecondsSince(began time.Duration) *int64 {
	took := (e.now() - began).Milliseconds()
	return &took
}
