package main

// This file turns the writes of pods into requests.

import (
	"context"
	"encoding/json"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	batchclient "k8s.io/client-go/kubernetes/typed/batch/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
)

type clients struct {
	batch *batchclient.BatchV1Client
	core  *coreclient.CoreV1Client
}

// writePod sends a write of a pod, and returns the pod with the revision of that write.
func (c clients) writePod(ctx context.Context, namespace string, w Write) (*core.Pod, error) {
	switch w.Type {
	case podCreated:
		return c.core.Pods(namespace).Create(ctx, w.Pod, meta.CreateOptions{})
	case podDeleted:
		// The typed method discards the response.
		deleted, options := &core.Pod{}, meta.NewPreconditionDeleteOptions(string(w.Pod.UID))
		request := c.core.RESTClient().Delete().Namespace(namespace).Resource("pods").Name(w.Pod.Name).Body(options)
		return deleted, request.Do(ctx).Into(deleted)
	}
	// The resourceVersion makes the patch fail unless the pod is still the one that the rules saw.
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"resourceVersion": w.PreviousPod.ResourceVersion,
		"ownerReferences": w.Pod.OwnerReferences,
		"finalizers":      w.Pod.Finalizers,
	}})
	if err != nil {
		return nil, err
	}
	return c.core.Pods(namespace).Patch(ctx, w.Pod.Name, types.MergePatchType, patch, meta.PatchOptions{})
}
