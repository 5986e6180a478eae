package elector

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

type step struct {
	ClockMs time.Duration `json:"clock_ms"`
	Event   Event
	State   State
}

type vector struct {
	Name  string
	Steps []step
	Event step   // The refused step of a rejected vector.
	Guard string // The guard that refuses it. Empty if no transition exists.
}

type vectorFile struct {
	Format int
	Limits struct {
		LeaseDurationMs time.Duration `json:"leaseDuration_ms"`
		RenewDeadlineMs time.Duration `json:"renewDeadline_ms"`
	}
	Accepted, Rejected []vector
}

func readVectors(t *testing.T) vectorFile {
	t.Helper()
	const help = "set PLIMSOLL_SPEC to the absolute path of the directory that `plimsoll spec --out` wrote"
	directory := os.Getenv("PLIMSOLL_SPEC")
	if directory == "" {
		t.Fatal(help)
	}
	path := filepath.Join(directory, "data", "vectors", "charts", "leader-election.elector.json")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v; %s", err, help)
	}
	var file vectorFile
	if err := json.Unmarshal(data, &file); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	if file.Format != 1 || len(file.Accepted) == 0 || len(file.Rejected) == 0 {
		t.Fatalf("%s: want accepted and rejected vectors in format 1", path)
	}
	return file
}

// play sends the steps to a new Machine, which must accept each and reach its state.
func (f vectorFile) play(t *testing.T, steps []step) Machine {
	t.Helper()
	m := NewMachine(Limits{
		LeaseDuration: f.Limits.LeaseDurationMs * time.Millisecond,
		RenewDeadline: f.Limits.RenewDeadlineMs * time.Millisecond,
	})
	for i, s := range steps {
		if err := m.Apply(s.ClockMs*time.Millisecond, s.Event); err != nil {
			t.Fatalf("step %d: %v", i, err)
		}
		if m.State() != s.State {
			t.Fatalf("step %d: state is %s, want %s", i, m.State(), s.State)
		}
	}
	return m
}

func TestAcceptedVectors(t *testing.T) {
	file := readVectors(t)
	for _, v := range file.Accepted {
		t.Run(v.Name, func(t *testing.T) { file.play(t, v.Steps) })
	}
}

func TestRejectedVectors(t *testing.T) {
	file := readVectors(t)
	for _, v := range file.Rejected {
		t.Run(v.Name, func(t *testing.T) {
			m := file.play(t, v.Steps)
			err := m.Apply(v.Event.ClockMs*time.Millisecond, v.Event.Event)
			var refusal *Refusal
			if !errors.As(err, &refusal) || refusal.Guard != v.Guard {
				t.Fatalf("got %v, want a refusal with the guard %q", err, v.Guard)
			}
		})
	}
}
