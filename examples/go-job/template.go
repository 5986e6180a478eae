package main

// This file computes the pods that a sync creates, and has the rule createsMissingPod.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// The API server keeps this many characters of a generateName.
const prefixMax = 58

func (v *View) reference() meta.OwnerReference {
	return *meta.NewControllerRef(v.Job, batch.SchemeGroupVersion.WithKind("Job"))
}

// newPod returns the pod to create for this index.
func (v *View) newPod(i int) *core.Pod {
	p := v.fromTemplate(i)
	p.GenerateName, p.OwnerReferences = v.Job.Name+"-", []meta.OwnerReference{v.reference()}
	if v.isIndexed() {
		suffix := fmt.Sprintf("-%d-", i)
		p.GenerateName = prefix(v.Job.Name, prefixMax-len(suffix)) + suffix
	}
	for key, value := range v.indexFailures(i) {
		if value != "" {
			p.Annotations[key] = value
		}
	}
	return p
}

// fromTemplate returns a tracked pod that has everything of the template, and in an Indexed Job carries its index.
func (v *View) fromTemplate(i int) *core.Pod {
	t := v.Job.Spec.Template.DeepCopy()
	p := &core.Pod{Spec: t.Spec}
	p.Labels, p.Annotations, p.Finalizers = t.Labels, t.Annotations, t.Finalizers
	if p = withTracking(p, true); !v.isIndexed() {
		return p
	}
	const key, variable = batch.JobCompletionIndexAnnotation, "JOB_COMPLETION_INDEX"
	meta.SetMetaDataLabel(&p.ObjectMeta, key, strconv.Itoa(i))
	meta.SetMetaDataAnnotation(&p.ObjectMeta, key, strconv.Itoa(i))
	p.Spec.Hostname = fmt.Sprintf("%s-%d", v.Job.Name, i)
	source := &core.EnvVarSource{FieldRef: &core.ObjectFieldSelector{FieldPath: "metadata.labels['" + key + "']"}}
	for _, containers := range [][]core.Container{p.Spec.InitContainers, p.Spec.Containers} {
		for j, c := range containers {
			if every(c.Env, func(e core.EnvVar) bool { return e.Name != variable }) {
				containers[j].Env = append(c.Env, core.EnvVar{Name: variable, ValueFrom: source})
			}
		}
	}
	return p
}

// indexFailures returns the annotations that give the failures of this index. An empty one must be absent.
func (v *View) indexFailures(i int) map[string]string {
	if !v.isPerIndex() {
		return nil
	}
	counted, ignored := v.failuresAfter(v.awaitsReplacement(i))
	return map[string]string{
		batch.JobIndexFailureCountAnnotation:        strconv.Itoa(counted),
		batch.JobIndexIgnoredFailureCountAnnotation: strings.TrimPrefix(strconv.Itoa(ignored), "0"),
	}
}

func (v *View) createsMissingPod(w Write) conditions {
	i, missing, expected := index(w.Pod), v.missing(), v.expected(podCreated)
	name := cmp.Or(w.Pod.Name, w.Pod.GenerateName)
	isNamed := strings.HasPrefix(name, prefix(v.Job.Name+"-", prefixMax))
	if v.isIndexed() {
		isNamed = strings.HasPrefix(name, prefix(v.Job.Name, 40)) && strings.Contains(name, fmt.Sprintf("-%d-", i))
	}
	carriesFailures := true
	for key, value := range v.indexFailures(i) {
		carriesFailures = carriesFailures && w.Pod.Annotations[key] == value
	}
	return conditions{
		"isMissing":            len(missing) > len(expected),
		"isWithinBurst":        v.Sync.Created.Surely < burstMax,
		"meetsExpectations":    v.meetsExpectations(),
		"hasObservedOwnWrites": !v.IsBehindOwnWrites,
		"isAfterBackOff":       v.Now >= v.backOff(i).end(),
		"hasPendingIndex": !v.isIndexed() ||
			slices.Contains(missing, i) && every(expected, func(u Unobserved) bool { return index(u.Pod) != i }),
		"carriesIndexFailures": carriesFailures,
		"refersToOwner":        v.refersToOwner(w.Pod),
		"followsTemplate":      isNamed && hasEverything(fields(w.Pod), fields(v.fromTemplate(i))),
	}
}

func fields(p *core.Pod) any {
	object, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(p) // A pod always converts.
	return object
}

// hasEverything reports whether a JSON value has each field and list item of another.
func hasEverything(have, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, _ := have.(map[string]any)
		for key := range want {
			if !hasEverything(object[key], want[key]) {
				return false
			}
		}
		return true
	case []any:
		list, _ := have.([]any)
		return every(want, func(w any) bool {
			return slices.ContainsFunc(list, func(h any) bool { return hasEverything(h, w) })
		})
	}
	return want == nil || have == want
}

func prefix(s string, length int) string { return s[:min(len(s), length)] }
