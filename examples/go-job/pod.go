package main

// This file has the terms that describe one pod.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
)

func hasSucceeded(p *core.Pod) bool  { return p.Status.Phase == core.PodSucceeded }
func isTerminal(p *core.Pod) bool    { return hasSucceeded(p) || p.Status.Phase == core.PodFailed }
func isActive(p *core.Pod) bool      { return !isTerminal(p) && p.DeletionTimestamp == nil }
func isTerminating(p *core.Pod) bool { return !isTerminal(p) && p.DeletionTimestamp != nil }
func isReady(p *core.Pod) bool       { return isActive(p) && readiness(p).Status == core.ConditionTrue }
func isTracked(p *core.Pod) bool     { return slices.Contains(p.Finalizers, batch.JobTrackingFinalizer) }

func readiness(p *core.Pod) core.PodCondition {
	for _, c := range p.Status.Conditions {
		if c.Type == core.PodReady {
			return c
		}
	}
	return core.PodCondition{}
}

func (v *View) waitsForTerminating() bool {
	return v.Job.Spec.PodFailurePolicy != nil || valueOr(v.Job.Spec.PodReplacementPolicy, "") == batch.Failed
}

func (v *View) hasFailed(p *core.Pod) bool {
	return p.Status.Phase == core.PodFailed || isTerminating(p) && !v.waitsForTerminating()
}

// index returns the pod's index, or -1 if it has none.
func index(p *core.Pod) int {
	if i, err := strconv.Atoi(p.Annotations[batch.JobCompletionIndexAnnotation]); err == nil {
		return i
	}
	return -1
}

// isValid is false for a pod of an Indexed Job that has no valid index.
func (v *View) isValid(p *core.Pod) bool {
	return !v.isIndexed() || 0 <= index(p) && index(p) < v.completions()
}

// action returns the action of the first rule of the pod failure policy that matches, and describes the match.
func (v *View) action(p *core.Pod) (action batch.PodFailurePolicyAction, message string) {
	for i, rule := range valueOr(v.Job.Spec.PodFailurePolicy, batch.PodFailurePolicy{}).Rules {
		if cause := match(rule, p); cause != "" {
			return rule.Action, fmt.Sprintf("%s matching %s rule at index %d", cause, rule.Action, i)
		}
	}
	return batch.PodFailurePolicyActionCount, ""
}

func match(rule batch.PodFailurePolicyRule, p *core.Pod) (cause string) {
	for _, c := range allContainers(p) {
		codes, exit := rule.OnExitCodes, c.State.Terminated
		if codes != nil && exit != nil && exit.ExitCode != 0 && valueOr(codes.ContainerName, c.Name) == c.Name &&
			slices.Contains(codes.Values, exit.ExitCode) == (codes.Operator == batch.PodFailurePolicyOnExitCodesOpIn) {
			return fmt.Sprintf("Container %s for pod %s/%s failed with exit code %d",
				c.Name, p.Namespace, p.Name, exit.ExitCode)
		}
	}
	for _, pattern := range rule.OnPodConditions {
		for _, c := range p.Status.Conditions {
			if c.Type == pattern.Type && c.Status == pattern.Status {
				return fmt.Sprintf("Pod %s/%s has condition %s", p.Namespace, p.Name, c.Type)
			}
		}
	}
	return ""
}

func (v *View) isIgnored(p *core.Pod) bool {
	action, _ := v.action(p)
	return action == batch.PodFailurePolicyActionIgnore
}

// failuresAfter returns the failures of the index after this failed pod. A nil pod gives none.
func (v *View) failuresAfter(p *core.Pod) (counted, ignored int) {
	if p == nil {
		return 0, 0
	}
	counted, _ = strconv.Atoi(p.Annotations[batch.JobIndexFailureCountAnnotation])
	ignored, _ = strconv.Atoi(p.Annotations[batch.JobIndexIgnoredFailureCountAnnotation])
	counted, ignored = max(counted, 0), max(ignored, 0)
	if v.isIgnored(p) {
		return counted, ignored + 1
	}
	return counted + 1, ignored
}

func allContainers(p *core.Pod) []core.ContainerStatus {
	return slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses)
}

func sidecars(p *core.Pod) []core.ContainerStatus {
	return filter(p.Status.InitContainerStatuses, func(s core.ContainerStatus) bool {
		return slices.ContainsFunc(p.Spec.InitContainers, func(c core.Container) bool {
			return c.Name == s.Name && valueOr(c.RestartPolicy, "") == core.ContainerRestartPolicyAlways
		})
	})
}

// end returns when the pod ended.
func end(p *core.Pod) int64 {
	containers := finishedAt(p.Status.ContainerStatuses)
	switch sidecars := sidecars(p); {
	case finishedAt(sidecars) > 0, len(sidecars) == 0 && containers > 0:
		return max(finishedAt(sidecars), containers)
	case readiness(p).Status == core.ConditionFalse:
		return readiness(p).LastTransitionTime.UnixMilli()
	case p.DeletionTimestamp != nil:
		return p.DeletionTimestamp.UnixMilli() - 1000*valueOr(p.DeletionGracePeriodSeconds, 0)
	}
	return p.CreationTimestamp.UnixMilli()
}

// finishedAt returns when the last of the containers terminated, or 0 unless all have.
func finishedAt(containers []core.ContainerStatus) (latest int64) {
	for _, c := range containers {
		if c.State.Terminated == nil {
			return 0
		}
		latest = max(latest, c.State.Terminated.FinishedAt.UnixMilli())
	}
	return latest
}

// compareForDeletion is negative if a ranks before b in the order of deletion.
// Two different ages tie unless one is more than ratio times the other.
func (v *View) compareForDeletion(a, b *core.Pod, ratio int64) int {
	byAge := func(x, y int64) int {
		if x, y = max(v.Now-x, 0), max(v.Now-y, 0); x*ratio < y || y*ratio < x {
			return cmp.Compare(x, y)
		}
		return 0
	}
	if order := slices.Compare(advance(a), advance(b)); order != 0 {
		return order
	}
	x, y := readiness(a).LastTransitionTime.UnixMilli(), readiness(b).LastTransitionTime.UnixMilli()
	if isReady(a) && x != y {
		return byAge(x, y)
	}
	return cmp.Or(
		mostRestarts(b.Status.ContainerStatuses)-mostRestarts(a.Status.ContainerStatuses),
		mostRestarts(sidecars(b))-mostRestarts(sidecars(a)),
		byAge(a.CreationTimestamp.UnixMilli(), b.CreationTimestamp.UnixMilli()))
}

// advance says how far a pod has come: whether it has a node, its phase, and whether it is ready.
func advance(p *core.Pod) []int {
	rank := map[any]int{true: 1, core.PodUnknown: 1, core.PodRunning: 2}
	return []int{rank[p.Spec.NodeName != ""], rank[p.Status.Phase], rank[isReady(p)]}
}

func mostRestarts(containers []core.ContainerStatus) (most int) {
	for _, c := range containers {
		most = max(most, int(c.RestartCount))
	}
	return most
}
