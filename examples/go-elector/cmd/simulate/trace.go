package main

import (
	"encoding/json"
	"io"
	"time"
)

type object = map[string]any

type line struct {
	Seq     int    `json:"seq"`
	AtMs    int64  `json:"at_ms"`
	ClockMs int64  `json:"clock_ms"`
	Actor   string `json:"actor"`
	Chart   string `json:"chart"`
	Entity  string `json:"entity"`
	Event   any    `json:"event"`
}

// trace collects events and writes them in Plimsoll's trace format.
type trace struct {
	clock *virtualClock
	lines []any
}

// add appends an event. actorClock is the reading of the actor's own monotonic clock.
func (t *trace) add(actorClock time.Duration, actor, chart, entity string, event any) {
	at := t.clock.elapsed.Milliseconds()
	t.lines = append(t.lines, line{len(t.lines), at, actorClock.Milliseconds(), actor, chart, entity, event})
}

// addProcess appends an event of the process that runs an elector.
func (t *trace) addProcess(process string, event object) {
	event["process"] = process
	t.add(t.clock.elapsed, "machine/host", "hardware.process", process, event)
}

func (t *trace) write(w io.Writer) error {
	header := object{"plimsoll": "trace", "format": 2, "version": "0.2.0", "why": "three Go electors share a Lease"}
	footer := object{"plimsoll": "end", "lines": len(t.lines)}
	encoder := json.NewEncoder(w)
	for _, value := range append(append([]any{header}, t.lines...), footer) {
		if err := encoder.Encode(value); err != nil {
			return err
		}
	}
	return nil
}
