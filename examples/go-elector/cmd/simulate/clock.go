package main

import (
	"context"
	"time"
)

var epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// virtualClock runs one goroutine at a time, in the order of their wake-up times, so every run is the same.
type virtualClock struct {
	elapsed  time.Duration
	sleepers []sleeper
	yielded  chan struct{}
}

type sleeper struct {
	ctx   context.Context
	until time.Duration
	wake  chan struct{}
}

func (c *virtualClock) Now() time.Time { return epoch.Add(c.elapsed) }

func (c *virtualClock) Sleep(ctx context.Context, d time.Duration) {
	wake := make(chan struct{})
	c.sleepers = append(c.sleepers, sleeper{ctx, c.elapsed + d.Round(time.Millisecond), wake})
	c.yielded <- struct{}{}
	<-wake
}

// at runs f in a new goroutine at the given time.
func (c *virtualClock) at(when time.Duration, f func()) {
	wake := make(chan struct{})
	c.sleepers = append(c.sleepers, sleeper{context.Background(), when, wake})
	go func() {
		<-wake
		f()
		c.yielded <- struct{}{}
	}()
}

// runUntil wakes the sleepers in turn. One whose context is canceled is due at once.
func (c *virtualClock) runUntil(end time.Duration) {
	for {
		next, due := -1, end
		for i, s := range c.sleepers {
			if s.ctx.Err() != nil {
				s.until = c.elapsed
			}
			if s.until < due {
				next, due = i, s.until
			}
		}
		if next < 0 {
			return
		}
		wake := c.sleepers[next].wake
		c.sleepers = append(c.sleepers[:next], c.sleepers[next+1:]...)
		c.elapsed = due
		close(wake)
		<-c.yielded
	}
}
