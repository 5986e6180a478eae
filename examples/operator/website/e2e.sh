#!/bin/sh
# An end-to-end test of the operator. It needs only kubectl, and a cluster in which the operator runs.
set -eu
cd "$(dirname "$0")"

kubectl apply -f config/samples
kubectl wait --for=create deployment/blog --timeout=60s
kubectl rollout status deployment/blog --timeout=60s
# The operator's webhook sets the port.
test "$(kubectl get website blog -o jsonpath='{.spec.port}')" = 8080

kubectl delete website blog --timeout=60s
kubectl wait --for=delete deployment/blog --timeout=60s
