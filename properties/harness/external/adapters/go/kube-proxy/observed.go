//go:build linux

package main

import (
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	discovery "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/proxy"
)

// observed passes the informers' notifications to the proxier, and notes what the proxier has been told.
type observed struct {
	proxy.Provider

	mutex    sync.Mutex
	services map[string]*v1.Service
	slices   map[string]*discovery.EndpointSlice
	listed   int
	zone     string
}

// A view is HandledObjects of model/events/kube-proxy.ts.
type view struct {
	HasListed bool                 `json:"hasListed"`
	Services  map[types.UID]string `json:"services"`
	Slices    map[types.UID]string `json:"endpointslices"`
	Zone      string               `json:"zone,omitempty"`
}

func newObserved() *observed {
	return &observed{services: map[string]*v1.Service{}, slices: map[string]*discovery.EndpointSlice{}}
}

func versionsOf[Object metav1.Object](objects map[string]Object) map[types.UID]string {
	versions := map[types.UID]string{}
	for _, object := range objects {
		versions[object.GetUID()] = object.GetResourceVersion()
	}
	return versions
}

func keyOf(object metav1.Object) string {
	return object.GetNamespace() + "/" + object.GetName()
}

func (o *observed) current() (view, []*v1.Service) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	var services []*v1.Service
	for _, key := range slices.Sorted(maps.Keys(o.services)) {
		services = append(services, o.services[key])
	}
	return view{o.listed == 2, versionsOf(o.services), versionsOf(o.slices), o.zone}, services
}

func (o *observed) note(change func()) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	change()
}

func (o *observed) noteService(service *v1.Service) {
	o.note(func() { o.services[keyOf(service)] = service })
}

func (o *observed) noteSlice(slice *discovery.EndpointSlice) {
	o.note(func() { o.slices[keyOf(slice)] = slice })
}

func (o *observed) OnServiceAdd(service *v1.Service) {
	o.noteService(service)
	o.Provider.OnServiceAdd(service)
}

func (o *observed) OnServiceUpdate(before, service *v1.Service) {
	o.noteService(service)
	o.Provider.OnServiceUpdate(before, service)
}

func (o *observed) OnServiceDelete(service *v1.Service) {
	o.note(func() { delete(o.services, keyOf(service)) })
	o.Provider.OnServiceDelete(service)
}

func (o *observed) OnServiceSynced() {
	o.note(func() { o.listed++ })
	o.Provider.OnServiceSynced()
}

func (o *observed) OnEndpointSliceAdd(slice *discovery.EndpointSlice) {
	o.noteSlice(slice)
	o.Provider.OnEndpointSliceAdd(slice)
}

func (o *observed) OnEndpointSliceUpdate(before, slice *discovery.EndpointSlice) {
	o.noteSlice(slice)
	o.Provider.OnEndpointSliceUpdate(before, slice)
}

func (o *observed) OnEndpointSliceDelete(slice *discovery.EndpointSlice) {
	o.note(func() { delete(o.slices, keyOf(slice)) })
	o.Provider.OnEndpointSliceDelete(slice)
}

func (o *observed) OnEndpointSlicesSynced() {
	o.note(func() { o.listed++ })
	o.Provider.OnEndpointSlicesSynced()
}

func (o *observed) OnTopologyChange(labels map[string]string) {
	o.note(func() { o.zone = labels[v1.LabelTopologyZone] })
	o.Provider.OnTopologyChange(labels)
}
