apiVersion: example.com/v1
kind: Queue
metadata:
  name: orders
  namespace: default
spec:
  image: example.com/broker:1.0
  nodeSelector: { example.com/gateway: "true" }
