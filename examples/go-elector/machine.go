package elector

import (
	"fmt"
	"time"
)

// State is a state of the chart leader-election.elector.
type State string

// The chart's states.
const (
	Standby   State = "standby"
	Leading   State = "leading"
	Renewing  State = "renewing"
	Releasing State = "releasing"
	Lost      State = "lost"
	Stopped   State = "stopped"
	Released  State = "released"
)

// Event is a step of an elector. Its JSON is the "event" of a trace line.
type Event struct {
	Type        string `json:"type"`
	Identity    string `json:"identity,omitempty"`
	How         string `json:"how,omitempty"`
	Transitions *int   `json:"transitions,omitempty"`
	TookMs      *int64 `json:"took_ms,omitempty"`
}

// Limits are the durations that the chart's guards compare.
type Limits struct {
	LeaseDuration time.Duration
	RenewDeadline time.Duration
}

// clockGrain is the chart's clockGrain_ms: an event may come this much before its time.
const clockGrain = time.Millisecond

// Refusal is the error for an event that the chart does not allow.
type Refusal struct {
	State State
	Event string
	Guard string // Empty if the state has no transition for the event.
}

func (r *Refusal) Error() string {
	if r.Guard == "" {
		return fmt.Sprintf("state %s has no transition for %s", r.State, r.Event)
	}
	return fmt.Sprintf("guard %s refuses %s in state %s", r.Guard, r.Event, r.State)
}

// Machine implements the chart leader-election.elector. Its times are readings of the elector's monotonic clock.
type Machine struct {
	limits      Limits
	state       State
	identity    string
	startedAt   time.Duration
	succeededAt time.Duration
}

// NewMachine returns a machine in the chart's initial state.
func NewMachine(limits Limits) Machine {
	return Machine{limits: limits, state: Standby}
}

// State returns the current state.
func (m Machine) State() State { return m.state }

// Deadline returns the time at which a leader must give up, unless a renewal succeeds first.
func (m Machine) Deadline() time.Duration { return m.succeededAt + m.limits.RenewDeadline }

// Allows reports whether Apply would accept the event.
func (m Machine) Allows(now time.Duration, e Event) bool {
	return m.Apply(now, e) == nil // m is a copy.
}

// Apply takes the transition for the event, or returns a *Refusal and changes nothing.
func (m *Machine) Apply(now time.Duration, e Event) error {
	t, ok := transitions[m.state][e.Type]
	if !ok || (t.guard != "" && !guards[t.guard](m, now, e)) {
		return &Refusal{State: m.state, Event: e.Type, Guard: t.guard}
	}
	m.state = t.target
	switch e.Type {
	case "elector.started":
		m.identity, m.startedAt = e.Identity, now
	case "elector.acquired", "elector.renewed":
		m.succeededAt = now
	}
	return nil
}

var transitions = map[State]map[string]struct {
	guard  string
	target State
}{
	Standby: {
		"elector.started":  {"", Standby},
		"elector.acquired": {"mayAcquire", Leading},
	},
	Leading: {
		"elector.renewFailed": {"", Renewing},
		"elector.renewed":     {"followsLastSuccess", Leading},
		"elector.stopped":     {"isOwn", Stopped},
	},
	Renewing: {
		"elector.renewed": {"followsLastSuccess", Leading},
		"elector.gaveUp":  {"isOverdue", Releasing},
		"elector.lost":    {"isOverdue", Lost},
		"elector.stopped": {"isOwn", Stopped},
	},
	Releasing: {
		"elector.released": {"", Releasing},
		"elector.lost":     {"isOverdue", Lost},
		"elector.stopped":  {"isOwn", Stopped},
	},
	Stopped: {
		"elector.released": {"", Released},
	},
}

var guards = map[string]func(m *Machine, now time.Duration, e Event) bool{
	"isOwn": func(m *Machine, _ time.Duration, e Event) bool {
		return e.Identity == m.identity
	},
	"mayAcquire": func(m *Machine, now time.Duration, e Event) bool {
		return e.Identity == m.identity && (e.How != "expired" || now+clockGrain >= m.startedAt+m.limits.LeaseDuration)
	},
	"followsLastSuccess": func(m *Machine, now time.Duration, e Event) bool {
		return e.TookMs != nil && now-time.Duration(*e.TookMs)*time.Millisecond+clockGrain >= m.succeededAt
	},
	"isOverdue": func(m *Machine, now time.Duration, e Event) bool {
		return e.Identity == m.identity && now+clockGrain >= m.Deadline()
	},
}
