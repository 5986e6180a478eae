package main

// This file has the outcome of a Job, and the wording of its conditions.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
)

const reasonSuspended, reasonResumed = "JobSuspended", "JobResumed"

// messages has the message of each reason. Those of the two policies vary, and are regular expressions.
var messages = map[string]string{
	batch.JobReasonBackoffLimitExceeded:     "Job has reached the specified backoff limit",
	batch.JobReasonDeadlineExceeded:         "Job was active longer than specified deadline",
	batch.JobReasonMaxFailedIndexesExceeded: "Job has exceeded the specified maximal number of failed indexes",
	batch.JobReasonFailedIndexes:            "Job has failed indexes",
	batch.JobReasonCompletionsReached:       "Reached expected number of succeeded pods",
	reasonSuspended:                         "Job suspended",
	reasonResumed:                           "Job resumed",
	batch.JobReasonSuccessPolicy:            `Matched rules at index \d+`,
	batch.JobReasonPodFailurePolicy: `(Container \S+ for pod \S+/\S+ failed with exit code -?[1-9]\d*|` +
		`Pod \S+/\S+ has condition \S+) matching FailJob rule at index \d+`,
}

// finalOf maps each interim condition to the final one that follows it.
var finalOf = map[batch.JobConditionType]batch.JobConditionType{
	batch.JobFailureTarget:      batch.JobFailed,
	batch.JobSuccessCriteriaMet: batch.JobComplete,
}

// outcome returns the condition FailureTarget or SuccessCriteriaMet that the Job has or is due, or nil.
func (v *View) outcome() *batch.JobCondition {
	if c := interim(&v.Job.Status); c != nil {
		return c
	}
	for _, p := range v.Pods {
		action, message := v.action(p)
		if action == batch.PodFailurePolicyActionFailJob && v.hasFailed(p) && v.isValid(p) {
			return newCondition(batch.JobFailureTarget, batch.JobReasonPodFailurePolicy, message)
		}
	}
	if reason := v.exceededLimit(); reason != "" {
		return newCondition(batch.JobFailureTarget, reason, messages[reason])
	}
	if i := slices.IndexFunc(valueOr(v.Job.Spec.SuccessPolicy, batch.SuccessPolicy{}).Rules, v.meets); i >= 0 {
		message := fmt.Sprintf("Matched rules at index %d", i)
		return newCondition(batch.JobSuccessCriteriaMet, batch.JobReasonSuccessPolicy, message)
	}
	if reason := batch.JobReasonCompletionsReached; v.counts().active == 0 && v.successes() >= v.completions() {
		return newCondition(batch.JobSuccessCriteriaMet, reason, messages[reason])
	}
	return nil
}

// exceededLimit returns the reason of the first limit that fails the Job, or "".
func (v *View) exceededLimit() string {
	spec, failed := &v.Job.Spec, len(v.failedIndexes())
	limit, restarts := int(valueOr(spec.BackoffLimit, 6)), 0
	for _, p := range v.Pods {
		for _, c := range allContainers(p) {
			if p.Status.Phase == core.PodPending || p.Status.Phase == core.PodRunning {
				restarts += int(c.RestartCount)
			}
		}
	}
	switch deadline, hasDeadline := v.deadline(); {
	case v.failures() > limit,
		spec.Template.Spec.RestartPolicy == core.RestartPolicyOnFailure && restarts >= max(limit, 1):
		return batch.JobReasonBackoffLimitExceeded
	case hasDeadline && v.Now >= deadline:
		return batch.JobReasonDeadlineExceeded
	case spec.MaxFailedIndexes != nil && failed > int(*spec.MaxFailedIndexes):
		return batch.JobReasonMaxFailedIndexesExceeded
	case failed > 0 && failed+len(v.completedIndexes()) >= v.completions():
		return batch.JobReasonFailedIndexes
	}
	return ""
}

// deadline returns the end of activeDeadlineSeconds, if they run.
func (v *View) deadline() (at int64, ok bool) {
	seconds, start := v.Job.Spec.ActiveDeadlineSeconds, v.Job.Status.StartTime
	switch {
	case seconds == nil || v.isSuspended():
		return 0, false
	case start == nil:
		return 0, *seconds == 0
	}
	return start.UnixMilli() + *seconds*1000, true
}

func (v *View) meets(rule batch.SuccessPolicyRule) bool {
	completed, given := v.completedIndexes(), v.parseIndexes(rule.SucceededIndexes)
	if rule.SucceededIndexes != nil {
		completed = completed.Intersection(given)
	}
	n := len(completed)
	return n > 0 && (n == len(given) || rule.SucceededCount != nil && n >= int(*rule.SucceededCount))
}

func newCondition(t batch.JobConditionType, reason, message string) *batch.JobCondition {
	return &batch.JobCondition{Type: t, Status: core.ConditionTrue, Reason: reason, Message: message}
}

// suspension returns the condition Suspended for this value of spec.suspend.
func suspension(suspend bool) *batch.JobCondition {
	c := newCondition(batch.JobSuspended, reasonSuspended, messages[reasonSuspended])
	if !suspend {
		c.Status, c.Reason, c.Message = core.ConditionFalse, reasonResumed, messages[reasonResumed]
	}
	return c
}

// isWorded reports whether a new condition of this status has Kubernetes' reason and message.
func isWorded(c batch.JobCondition, s *batch.JobStatus) bool {
	model := interim(s)
	if c.Type == batch.JobSuspended {
		model = suspension(c.Status == core.ConditionTrue)
	} else if model == nil || c.Type != model.Type && c.Type != finalOf[model.Type] {
		return false
	}
	pattern, isKnown := messages[c.Reason]
	return isKnown && c.Reason == model.Reason && c.Message == model.Message &&
		regexp.MustCompile("^"+pattern+"$").MatchString(c.Message)
}

// condition returns the condition of this type, or an empty one.
func condition(s *batch.JobStatus, t batch.JobConditionType) batch.JobCondition {
	return cmp.Or(filter(s.Conditions, func(c batch.JobCondition) bool { return c.Type == t })...)
}

// interim returns the true condition SuccessCriteriaMet or FailureTarget, or nil.
func interim(s *batch.JobStatus) *batch.JobCondition {
	for _, c := range s.Conditions {
		if finalOf[c.Type] != "" && c.Status == core.ConditionTrue {
			return &c
		}
	}
	return nil
}

func isTrue(s *batch.JobStatus, t batch.JobConditionType) bool {
	return condition(s, t).Status == core.ConditionTrue
}

func hasOutcome(s *batch.JobStatus) bool { return interim(s) != nil }
func isFinished(s *batch.JobStatus) bool {
	return isTrue(s, batch.JobComplete) || isTrue(s, batch.JobFailed)
}
