# The startup probe holds the liveness probe back for up to two minutes.
#   plimsoll check -f fixed.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
      annotations:
        plimsoll/startup: 60s
    spec:
      containers:
        - name: web
          image: example.com/web:1.0
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
          livenessProbe:
            httpGet: { path: /healthz, port: 8080 }
          startupProbe:
            httpGet: { path: /healthz, port: 8080 }
            failureThreshold: 12
