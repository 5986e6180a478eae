// Simulate runs three electors in virtual time, and prints their trace for `plimsoll judge`.
package main

import (
	"context"
	"flag"
	"log"
	"math/rand"
	"os"
	"time"

	"example.com/elector"
)

type simulation struct {
	clock      *virtualClock
	trace      *trace
	store      *memoryStore
	random     *rand.Rand
	stopLeader func() // Sends SIGTERM to the last process that became leader.
}

func main() {
	mistake := flag.Bool("mistake", false, "make the first leader give up after one failed renewal")
	flag.Parse()

	clock := &virtualClock{yielded: make(chan struct{})}
	trace := &trace{clock: clock}
	store := &memoryStore{clock: clock, trace: trace}
	s := &simulation{clock: clock, trace: trace, store: store, random: rand.New(rand.NewSource(1))}

	// Properties that allow for clock skew are checked only if the trace has events of the machine.
	joined := object{"type": "machine.joined", "bootId": "boot-1", "machineId": "host-1"}
	trace.add(0, "machine/host", "hardware.machine", "host", joined)

	clock.at(0, func() { s.runProcess("elector/a", *mistake) })
	clock.at(300*time.Millisecond, func() { s.runProcess("elector/b", false) })
	clock.at(700*time.Millisecond, func() { s.runProcess("elector/c", false) })
	s.outage(5*time.Second, 9*time.Second)              // The leader outlasts this outage.
	s.outage(15*time.Second, 27*time.Second)            // It loses the Lease in this one, and a standby takes over.
	clock.at(45*time.Second, func() { s.stopLeader() }) // The new leader releases the Lease to the third elector.
	clock.runUntil(55 * time.Second)

	if err := trace.write(os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func (s *simulation) outage(from, to time.Duration) {
	s.clock.at(from, func() { s.store.isDown = true })
	s.clock.at(to, func() { s.store.isDown = false })
}

// runProcess runs one elector until its process exits.
func (s *simulation) runProcess(name string, mistake bool) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	s.trace.addProcess(name, object{"type": "process.started", "incarnation": 1})
	err := elector.Run(ctx, elector.Config{
		Limits:      elector.Limits{LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second},
		RetryPeriod: 2 * time.Second,
		Identity:    name + "_1",
		Store:       s.store,
		Clock:       s.clock,
		Random:      s.random.Float64,
		Lead: func() (stop func()) {
			s.stopLeader = func() {
				s.trace.addProcess(name, object{"type": "process.terminating"})
				cancel()
			}
			return func() {} // These leaders have no work to stop.
		},
		Record: func(clock time.Duration, e elector.Event) {
			s.trace.add(clock, name, "leader-election.elector", leaseName, e)
		},
		PlantMistake: mistake,
	})
	if err != nil {
		s.trace.addProcess(name, object{"type": "process.crashed", "reason": err.Error()})
	} else {
		s.trace.addProcess(name, object{"type": "process.stopped"})
	}
}
