resources: [crd.yaml, rbac.yaml, operator.yaml, webhook.yaml]
