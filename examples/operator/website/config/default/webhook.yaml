apiVersion: v1
kind: Service
metadata: { name: webhook, namespace: website-system }
spec:
  selector: { app: website-operator }
  ports:
    - { port: 443, targetPort: webhook }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: self-signed, namespace: website-system }
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: webhook, namespace: website-system }
spec:
  dnsNames: [webhook.website-system.svc]
  issuerRef: { name: self-signed }
  secretName: webhook-certificate
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: website-operator
  annotations: { cert-manager.io/inject-ca-from: website-system/webhook }
webhooks:
  - name: websites.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: { name: webhook, namespace: website-system, path: /mutate-example-com-v1-website }
    rules:
      - { apiGroups: [example.com], apiVersions: [v1], resources: [websites], operations: [CREATE, UPDATE] }
