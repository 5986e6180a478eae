apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: queues.example.com
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Queue, plural: queues, singular: queue }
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
            status:
              type: object
              properties:
                phase: { type: string }
                checkedAt: { type: string }
            spec:
              type: object
              required: [image]
              properties:
                image: { type: string, minLength: 1 }
                plan: { type: string }
                contact: { type: string }
                configMapName: { type: string }
                nodeSelector: { type: object, additionalProperties: { type: string } }
                settings:
                  type: object
                  properties:
                    limits:
                      type: object
                      properties:
                        messages: { type: integer }
                        bytes: { type: integer }
                        consumers: { type: integer }
                        producers: { type: integer }
                        channels: { type: integer }
                        connections: { type: integer }
                        frames: { type: integer }
                        headers: { type: integer }
                    network:
                      type: object
                      properties:
                        backlog: { type: integer }
                        buffer: { type: integer }
                        window: { type: integer }
                        segment: { type: integer }
                        burst: { type: integer }
                        rate: { type: integer }
                        keepalive: { type: integer }
                        linger: { type: integer }
                    journal:
                      type: object
                      properties:
                        batch: { type: integer }
                        flush: { type: integer }
                        segments: { type: integer }
                        compaction: { type: integer }
                        checkpoint: { type: integer }
                        index: { type: integer }
                        cache: { type: integer }
                        prefetch: { type: integer }
                    delivery:
                      type: object
                      properties:
                        attempts: { type: integer }
                        backoff: { type: integer }
                        jitter: { type: integer }
                        inflight: { type: integer }
                        acknowledgements: { type: integer }
                        redeliveries: { type: integer }
                        lease: { type: integer }
                        visibility: { type: integer }
                    features:
                      type: object
                      properties:
                        priorities: { type: boolean }
                        deduplication: { type: boolean }
                        ordering: { type: boolean }
                        transactions: { type: boolean }
                        tracing: { type: boolean }
                        compression: { type: boolean }
                        batching: { type: boolean }
                        replay: { type: boolean }
                    security:
                      type: object
                      properties:
                        anonymous: { type: boolean }
                        mutual: { type: boolean }
                        auditing: { type: boolean }
                        signing: { type: boolean }
                        encryption: { type: boolean }
                        rotation: { type: boolean }
                        isolation: { type: boolean }
                        throttling: { type: boolean }
                    naming:
                      type: object
                      properties:
                        prefix: { type: string }
                        suffix: { type: string }
                        separator: { type: string }
                        region: { type: string }
                        tenant: { type: string }
                        team: { type: string }
                        product: { type: string }
                        stage: { type: string }
