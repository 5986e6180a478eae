# Without a readiness probe a pod gets requests before it serves. Without a preStop pause it stops serving
# before kube-proxy has removed its endpoint.
#   plimsoll check -f broken.yaml --expect no-failed-requests
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: web
          image: example.com/web:1.0
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: { app: web }
  ports:
    - port: 8080
