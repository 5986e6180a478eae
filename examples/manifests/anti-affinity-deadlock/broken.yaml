# Each of the three zones holds a replica, so the extra pod of a rollout fits nowhere, and no old pod may stop
# before it runs.
#   plimsoll check -f broken.yaml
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels: { app: web }
      containers:
        - name: web
          image: example.com/web:1.0
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
