// The objects of a Website: a ConfigMap, a Deployment, a Service, an optional Ingress, and a registration in the
// operator's namespace.

package main

import (
	"context"
	"crypto/sha256"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

func (site *Website) child() metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: site.Namespace, Name: site.Name}
}

func (site *Website) labels() map[string]string {
	return map[string]string{"example.com/website": site.Name}
}

func (r *reconciler) registration(site *Website) *corev1.ConfigMap {
	name := site.Namespace + "." + site.Name
	if r.bug == "shared-name" {
		name = site.Name // BUG: Websites in two namespaces may have one name.
	}
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: name}}
}

func (r *reconciler) maintainChildren(ctx context.Context, site *Website, password []byte) error {
	registration := r.registration(site)
	page := &corev1.ConfigMap{ObjectMeta: site.child()}
	deployment := &appsv1.Deployment{ObjectMeta: site.child()}
	service := &corev1.Service{ObjectMeta: site.child()}
	children := []struct {
		object client.Object
		fill   func()
	}{
		{registration, func() {
			if r.bug != "shared-name" || site.Status.ObservedGeneration < site.Generation {
				registration.Data = map[string]string{"address": site.Name + "." + site.Namespace}
			}
		}},
		{page, func() {
			if r.bug != "create-only" || page.UID == "" { // BUG: a new title never reaches the page.
				page.Data = map[string]string{"title": site.Spec.Title}
			}
		}},
		{deployment, func() { r.fillDeployment(deployment, site, password) }},
		{service, func() {
			service.Spec.Selector = site.labels()
			service.Spec.Ports = []corev1.ServicePort{{Port: 80, Protocol: "TCP", TargetPort: intstr.FromInt32(site.Spec.Port)}}
		}},
	}
	for _, child := range children {
		if err := r.maintain(ctx, site, child.object, child.fill); err != nil {
			return err
		}
	}
	return r.maintainIngress(ctx, site)
}

// fillDeployment keeps the server's defaults, so that an unchanged Deployment is not written.
func (r *reconciler) fillDeployment(deployment *appsv1.Deployment, site *Website, password []byte) {
	labels := site.labels()
	if r.bug == "selector" {
		labels["port"] = fmt.Sprint(site.Spec.Port) // BUG: a selector cannot change.
	}
	template := &deployment.Spec.Template
	if len(template.Spec.Containers) == 0 {
		template.Spec.Containers = []corev1.Container{{Name: "server"}}
	}
	if r.bug == "reset-scale" && template.Spec.Containers[0].Image != site.Spec.Image {
		deployment.Spec.Replicas = nil // BUG: the replicas belong to an autoscaler, and this resets them.
	}
	deployment.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	template.Labels = labels
	template.Annotations = map[string]string{"example.com/password": fmt.Sprintf("%x", sha256.Sum256(password))}
	template.Spec.Containers[0].Image = site.Spec.Image
	template.Spec.Containers[0].Env = site.Spec.Env
}

func (r *reconciler) maintainIngress(ctx context.Context, site *Website) error {
	ingress := &networkingv1.Ingress{ObjectMeta: site.child()}
	if site.Spec.Ingress == nil && r.bug != "nil-ingress" { // BUG: the field is optional.
		if r.bug == "keep-ingress" {
			return nil // BUG: the site stays public.
		}
		return r.remove(ctx, ingress)
	}
	return r.maintain(ctx, site, ingress, func() {
		backend := &networkingv1.IngressServiceBackend{Name: site.Name, Port: networkingv1.ServiceBackendPort{Number: 80}}
		ingress.Spec.DefaultBackend = &networkingv1.IngressBackend{Service: backend}
		ingress.Spec.Rules = []networkingv1.IngressRule{{Host: site.Spec.Ingress.Host}}
	})
}

func (r *reconciler) maintain(ctx context.Context, site *Website, object client.Object, fill func()) error {
	write := controllerutil.CreateOrUpdate
	if r.bug == "missing-verb" {
		write = controllerutil.CreateOrPatch // BUG: the role has no patch.
	}
	_, err := write(ctx, r.Client, object, func() error {
		fill()
		if object.GetNamespace() == site.Namespace {
			object.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(site, groupVersion.WithKind("Website"))})
		}
		return nil
	})
	return err
}

func (r *reconciler) remove(ctx context.Context, object client.Object) error {
	if err := r.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
		return client.IgnoreNotFound(err)
	}
	return client.IgnoreNotFound(r.Delete(ctx, object, client.Preconditions{UID: new(object.GetUID())}))
}
