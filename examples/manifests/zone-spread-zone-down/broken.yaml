# The lost zone still counts as a zone without pods, so a replacement in another zone would exceed maxSkew.
#   plimsoll check -f broken.yaml --expect recovers:zone
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: web }
      containers:
        - name: web
          image: example.com/web:1.0
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
