// The Website kind, and its defaults.

package main

import (
	"context"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var groupVersion = schema.GroupVersion{Group: "example.com", Version: "v1"}

type Website struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              WebsiteSpec   `json:"spec"`
	Status            WebsiteStatus `json:"status,omitzero"`
}

type WebsiteSpec struct {
	Image          string          `json:"image"`
	Port           int32           `json:"port,omitempty"`
	Title          string          `json:"title,omitempty"`
	Env            []corev1.EnvVar `json:"env,omitempty"`
	PasswordSecret string          `json:"passwordSecret,omitempty"`
	Ingress        *Ingress        `json:"ingress,omitempty"`
}

type Ingress struct {
	Host string `json:"host"`
}

type WebsiteStatus struct {
	ObservedGeneration int64  `json:"observedGeneration,omitempty"`
	Phase              string `json:"phase,omitempty"`
	CheckedAt          string `json:"checkedAt,omitempty"`
}

type WebsiteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Website `json:"items"`
}

func (site *Website) DeepCopyObject() runtime.Object     { return copyOf(site) }
func (list *WebsiteList) DeepCopyObject() runtime.Object { return copyOf(list) }

// copyOf stands in for the generated code that a real project has.
func copyOf[T any](value *T) *T {
	text, err := json.Marshal(value)
	check(err)
	copied := new(T)
	check(json.Unmarshal(text, copied))
	return copied
}

type defaulter struct{}

// Default gives the port without which the reconciler's Service would be invalid.
func (defaulter) Default(_ context.Context, site *Website) error {
	if site.Spec.Port == 0 {
		site.Spec.Port = 8080
	}
	return nil
}
