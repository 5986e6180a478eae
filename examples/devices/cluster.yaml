nodes:
  - count: 2
    devices:
      - driver: gpu.example.com
        capacity: { memory: 80Gi }
