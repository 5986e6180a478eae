// The Queue type of crd.yaml.

package main

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var groupVersion = schema.GroupVersion{Group: "example.com", Version: "v1"}

const (
	dedicatedPlan   = "dedicated"
	debugAnnotation = "example.com/debug"
)

type Queue struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              QueueSpec   `json:"spec"`
	Status            QueueStatus `json:"status,omitzero"`
}

type QueueSpec struct {
	Image         string                    `json:"image"`
	Plan          string                    `json:"plan,omitempty"`
	Contact       string                    `json:"contact,omitempty"`
	ConfigMapName string                    `json:"configMapName,omitempty"`
	NodeSelector  map[string]string         `json:"nodeSelector,omitempty"`
	Settings      map[string]map[string]any `json:"settings,omitempty"`
}

type QueueStatus struct {
	Phase     string `json:"phase,omitempty"`
	CheckedAt string `json:"checkedAt,omitempty"`
}

type QueueList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Queue `json:"items"`
}

func encoded(value any) []byte {
	bytes, err := json.Marshal(value)
	check(err)
	return bytes
}

func copyOf[T any](value *T) *T {
	out := new(T)
	check(json.Unmarshal(encoded(value), out))
	return out
}

func (queue *Queue) DeepCopyObject() runtime.Object    { return copyOf(queue) }
func (list *QueueList) DeepCopyObject() runtime.Object { return copyOf(list) }

func (queue *Queue) labels() map[string]string {
	return map[string]string{"example.com/queue": queue.Name}
}
