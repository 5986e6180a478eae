package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type vector struct {
	Name, State, Rule string
	Unmet             []string
	Due               []Work
	Write             struct {
		Type                 string
		Pod, Owner, Previous json.RawMessage
	}
	View *View
}

func TestWrites(t *testing.T) {
	replay(t, "writes", func(t *testing.T, v *View, want vector) {
		w := Write{Type: want.Write.Type}
		if w.Type == statusWritten {
			decode(t, want.Write.Owner, &w.Job)
			decode(t, want.Write.Previous, &w.PreviousJob)
		} else {
			decode(t, want.Write.Pod, &w.Pod)
			decode(t, want.Write.Previous, &w.PreviousPod)
		}
		unmet := v.unmet(w)
		if allowed := v.allows(w); allowed != (len(want.Unmet) == 0) {
			t.Fatalf("allowed is %v with the unmet conditions %v, want %s %v", allowed, unmet, want.Rule, want.Unmet)
		}
		got, applies := unmet[want.Rule]
		if len(unmet) == 0 {
			got, applies = []string{"isAllowedInState"}, want.Rule == ""
		}
		if slices.Sort(want.Unmet); !applies || !slices.Equal(got, want.Unmet) {
			t.Errorf("the unmet conditions are %v, want %s %v", unmet, want.Rule, want.Unmet)
		}
	})
}

func TestWork(t *testing.T) {
	replay(t, "work", func(t *testing.T, v *View, want vector) {
		due, byName := v.due(), func(a, b Work) int { return strings.Compare(a.Name, b.Name) }
		slices.SortFunc(due, byName)
		slices.SortFunc(want.Due, byName)
		if !slices.Equal(due, want.Due) {
			t.Errorf("the due work is %v, want %v", due, want.Due)
		}
	})
}

// replay runs a subtest for each vector of a group, which compares the state and then calls check.
func replay(t *testing.T, group string, check func(*testing.T, *View, vector)) {
	spec := os.Getenv("PLIMSOLL_SPEC")
	if spec == "" {
		t.Fatal("set PLIMSOLL_SPEC to the directory that `plimsoll spec` wrote")
	}
	data, err := os.ReadFile(filepath.Join(spec, "data", "vectors", "decisions", "job.json"))
	if err != nil {
		t.Fatal(err)
	}
	var file map[string]json.RawMessage
	var vectors []vector
	decode(t, data, &file)
	if decode(t, file[group], &vectors); len(vectors) == 0 {
		t.Fatalf("the file has no vectors under %q", group)
	}
	for _, want := range vectors {
		t.Run(want.Name, func(t *testing.T) {
			if state := want.View.state(); state != want.State {
				t.Errorf("the state is %s, want %s", state, want.State)
			}
			check(t, want.View, want)
		})
	}
}

// decode leaves the target unchanged if the value is absent.
func decode(t *testing.T, value json.RawMessage, target any) {
	t.Helper()
	if value == nil {
		return
	}
	if err := json.Unmarshal(value, target); err != nil {
		t.Fatal(err)
	}
}
