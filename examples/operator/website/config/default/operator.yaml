apiVersion: v1
kind: Namespace
metadata: { name: website-system }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: website-operator, namespace: website-system }
spec:
  selector:
    matchLabels: { app: website-operator }
  template:
    metadata:
      labels: { app: website-operator }
    spec:
      serviceAccountName: website-operator
      containers:
        - name: manager
          image: example.com/website-operator:1.0
          command: [/manager]
          args: [--webhook-cert-path=/etc/webhook, --webhook-host=$(POD_IP)]
          env:
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
          ports:
            - { name: webhook, containerPort: 9443 }
          volumeMounts:
            - { name: certificate, mountPath: /etc/webhook }
      volumes:
        - { name: certificate, secret: { secretName: webhook-certificate } }
