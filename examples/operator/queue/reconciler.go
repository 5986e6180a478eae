// The reconciler, and the objects that it maintains.

package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

const (
	finalizer    = "example.com/close-account"
	pollInterval = 10 * time.Second
)

type reconciler struct {
	client.Client
	live    client.Reader
	web     *http.Client
	billing string
	bug     string
}

func (r *reconciler) register(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).For(&Queue{}).Owns(&appsv1.Deployment{}).Complete(r)
}

func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	queue := &Queue{}
	if err := r.live.Get(ctx, request.NamespacedName, queue); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if queue.DeletionTimestamp != nil {
		return ctrl.Result{}, r.finalize(ctx, queue)
	}
	if controllerutil.AddFinalizer(queue, finalizer) {
		return ctrl.Result{}, r.Update(ctx, queue)
	}
	for _, step := range []func(context.Context, *Queue) error{r.maintainChildren, r.markNodes, r.report} {
		if err := step(ctx, queue); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{RequeueAfter: pollInterval}, r.maintainAccount(queue)
}

func (r *reconciler) finalize(ctx context.Context, queue *Queue) error {
	if err := r.markNodes(ctx, queue); err != nil {
		return err
	}
	if err := r.maintainAccount(queue); err != nil || !controllerutil.RemoveFinalizer(queue, finalizer) {
		return err
	}
	return client.IgnoreNotFound(r.Update(ctx, queue))
}

func (r *reconciler) report(ctx context.Context, queue *Queue) error {
	phase, err := r.phaseOf(ctx, queue)
	status := QueueStatus{Phase: phase}
	if r.bug == "heartbeat" {
		status.CheckedAt = time.Now().Format(time.RFC3339) // BUG: each poll is a write.
	}
	if err != nil || queue.Status == status {
		return err
	}
	queue.Status = status
	return r.Status().Update(ctx, queue)
}

// markNodes gives an annotation to exactly the nodes that the Queue selects.
func (r *reconciler) markNodes(ctx context.Context, queue *Queue) error {
	nodes := &corev1.NodeList{}
	if err := r.List(ctx, nodes); err != nil {
		return err
	}
	mark := fmt.Sprintf("example.com/queue-%.8x", sha256.Sum256([]byte(queue.Namespace+"/"+queue.Name)))
	selector := labels.SelectorFromSet(queue.Spec.NodeSelector)
	for _, node := range nodes.Items {
		before := node.DeepCopy()
		isSelected := !selector.Empty() && selector.Matches(labels.Set(node.Labels))
		if isSelected && queue.DeletionTimestamp == nil {
			metav1.SetMetaDataAnnotation(&node.ObjectMeta, mark, "true")
		} else if isSelected || r.bug != "keep-mark" { // BUG: a node that loses its label keeps the mark.
			delete(node.Annotations, mark)
		}
		if maps.Equal(node.Annotations, before.Annotations) {
			continue
		}
		if err := r.Patch(ctx, &node, client.MergeFrom(before)); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

func (r *reconciler) maintain(ctx context.Context, queue *Queue, object client.Object, fill func()) error {
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, object, func() error {
		fill()
		return controllerutil.SetControllerReference(queue, object, r.Scheme())
	})
	return err
}

func (r *reconciler) maintainChildren(ctx context.Context, queue *Queue) error {
	name := metav1.ObjectMeta{Namespace: queue.Namespace, Name: queue.Name}
	deployment := &appsv1.Deployment{ObjectMeta: name}
	if err := r.maintain(ctx, queue, deployment, func() { r.fillDeployment(deployment, queue) }); err != nil {
		return err
	}
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: name}
	if queue.Spec.Plan == dedicatedPlan || r.bug == "budget" {
		return r.maintain(ctx, queue, budget, func() {
			budget.Spec.Selector = deployment.Spec.Selector
			budget.Spec.MaxUnavailable = new(intstr.FromInt32(1))
			if r.bug == "budget" {
				budget.Spec.MaxUnavailable.IntVal = 0 // BUG: no broker can ever be evicted.
			}
		})
	}
	err := r.Get(ctx, client.ObjectKeyFromObject(budget), budget)
	if err != nil || r.bug == "keep-dedicated" { // BUG: the budget stays after a change of the plan.
		return client.IgnoreNotFound(err)
	}
	return client.IgnoreNotFound(r.Delete(ctx, budget, client.Preconditions{UID: &budget.UID}))
}

// fillDeployment keeps the server's defaults, so that an unchanged Deployment is not written.
func (r *reconciler) fillDeployment(deployment *appsv1.Deployment, queue *Queue) {
	deployment.Spec.Selector = &metav1.LabelSelector{MatchLabels: queue.labels()}
	template := &deployment.Spec.Template
	template.Labels = queue.labels()
	if len(template.Spec.Containers) == 0 {
		template.Spec.Containers = []corev1.Container{{Name: "broker"}}
	}
	broker := &template.Spec.Containers[0]
	broker.Image = queue.Spec.Image
	broker.Env = nil
	if len(queue.Spec.Settings) > 0 {
		broker.Env = []corev1.EnvVar{{Name: "SETTINGS", Value: string(encoded(queue.Spec.Settings))}}
	}
	if queue.Annotations[debugAnnotation] == "verbose" {
		broker.Env = append(broker.Env, corev1.EnvVar{Name: "DEBUG", Value: "true"})
	}
	if queue.Spec.ConfigMapName != "" {
		files := &corev1.ConfigMapVolumeSource{DefaultMode: new(int32(0o644))}
		files.Name = queue.Spec.ConfigMapName
		template.Spec.Volumes = []corev1.Volume{{Name: "files", VolumeSource: corev1.VolumeSource{ConfigMap: files}}}
	} else if r.bug != "stale-volume" { // BUG: the volume stays when the field is removed.
		template.Spec.Volumes = nil
	}
	switch r.bug {
	case "missing-secret": // BUG: nothing creates this Secret.
		credentials := corev1.LocalObjectReference{Name: queue.Name + "-credentials"}
		broker.EnvFrom = []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: credentials}}}
	case "spec-hash": // BUG: an edit of any field replaces the pods.
		template.Annotations = map[string]string{"example.com/spec": fmt.Sprintf("%.8x", sha256.Sum256(encoded(queue.Spec)))}
	case "host-port": // BUG: on one node, a new pod cannot start before the old one has gone.
		broker.Ports = []corev1.ContainerPort{{ContainerPort: 8080, HostPort: 8080, Protocol: corev1.ProtocolTCP}}
	}
}
