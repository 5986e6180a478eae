# yaml-language-server: $schema=../../docs/scenario.schema.json
# A Database of three replicas is scaled down twice, scaled up again, and deleted.
manifests: [crd.yaml, database.yaml]
steps:
  - patch: { target: database/orders, type: merge, patch: { spec: { replicas: 2 } } }
  - patch: { target: database/orders, type: merge, patch: { spec: { replicas: 1 } } }
  - patch: { target: database/orders, type: merge, patch: { spec: { replicas: 3 } } }
  - delete: database/orders
