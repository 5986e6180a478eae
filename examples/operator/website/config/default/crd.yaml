apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: websites.example.com
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Website, plural: websites }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [image]
              properties:
                image: { type: string, minLength: 1 }
                port: { type: integer, format: int32, minimum: 1, maximum: 65535 }
                title: { type: string }
                passwordSecret: { type: string }
                env:
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string, pattern: "^[A-Za-z_]+$" }
                      value: { type: string }
                ingress:
                  type: object
                  required: [host]
                  properties:
                    host: { type: string, pattern: "^[a-z][a-z.]*[a-z]$" }
            status:
              type: object
              properties:
                observedGeneration: { type: integer, format: int64 }
                phase: { type: string }
                checkedAt: { type: string }
