// The requests to the billing service and to the brokers.

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

type account struct {
	ID      string `json:"id,omitempty"`
	Name    string `json:"name"`
	Contact string `json:"contact"`
}

func (r *reconciler) call(method, url string, body, result any) error {
	request, err := http.NewRequest(method, url, bytes.NewReader(encoded(body)))
	if err != nil {
		return err
	}
	response, err := r.web.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s", method, url, response.Status)
	}
	if result == nil {
		return nil
	}
	return json.NewDecoder(response.Body).Decode(result)
}

func (r *reconciler) maintainAccount(queue *Queue) error {
	if r.billing == "" {
		return nil
	}
	accounts := r.billing + "/accounts"
	wanted := account{Name: queue.Namespace + "/" + queue.Name, Contact: queue.Spec.Contact}
	var found []account
	if err := r.call("GET", accounts+"?name="+wanted.Name, nil, &found); err != nil {
		return err
	}
	switch {
	case queue.DeletionTimestamp != nil:
		if len(found) == 0 || r.bug == "leak-account" { // BUG: the account outlives its Queue.
			return nil
		}
		return r.call("DELETE", accounts+"/"+found[0].ID, nil, nil)
	case len(found) == 0:
		err := r.call("POST", accounts, wanted, nil)
		if err != nil && r.bug == "create-again" {
			return r.call("POST", accounts, wanted, nil) // BUG: the first request may have taken effect.
		}
		return err
	case found[0].Contact != wanted.Contact:
		return r.call("PUT", accounts+"/"+found[0].ID, wanted, nil)
	}
	return nil
}

// phaseOf asks each broker how it is.
func (r *reconciler) phaseOf(ctx context.Context, queue *Queue) (string, error) {
	pods := &corev1.PodList{}
	err := r.List(ctx, pods, client.InNamespace(queue.Namespace), client.MatchingLabels(queue.labels()))
	phase := "Starting"
	for _, pod := range pods.Items {
		if pod.Status.Phase != corev1.PodRunning || pod.DeletionTimestamp != nil {
			continue
		}
		phase = "Running"
		if err := r.call("GET", "http://"+pod.Status.PodIP+":8080/health", nil, nil); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "a broker does not answer")
			return "Unknown", nil
		}
	}
	return phase, err
}
