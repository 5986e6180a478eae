# A small cluster, as `kubectl get -o yaml` exports one. It is shortened. See docs/node-upgrade.md.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata:
      name: node-1
      uid: Node-node-1
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      labels:
        kubernetes.io/hostname: node-1
        topology.kubernetes.io/zone: a
    status:
      allocatable:
        cpu: "4"
        memory: 64Gi
        pods: "110"
      conditions:
        - type: Ready
          status: "True"
          lastHeartbeatTime: 2026-03-02T00:00:00Z
  - apiVersion: v1
    kind: Node
    metadata:
      name: node-2
      uid: Node-node-2
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      labels:
        kubernetes.io/hostname: node-2
        topology.kubernetes.io/zone: b
    status:
      allocatable:
        cpu: "4"
        memory: 64Gi
        pods: "110"
      conditions:
        - type: Ready
          status: "True"
          lastHeartbeatTime: 2026-03-02T00:00:00Z
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata:
      name: kube-proxy
      namespace: kube-system
      uid: DaemonSet-kube-proxy
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      selector:
        matchLabels:
          app: kube-proxy
      template:
        metadata:
          labels:
            app: kube-proxy
        spec:
          containers:
            - name: main
              image: app:1
              resources:
                requests:
                  cpu: 100m
  - apiVersion: v1
    kind: Pod
    metadata:
      name: kube-proxy-0
      namespace: kube-system
      uid: Pod-kube-proxy-0
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: DaemonSet
          name: kube-proxy
          uid: DaemonSet-kube-proxy
          controller: true
      labels:
        app: kube-proxy
        controller-revision-hash: kube-proxy-5d4f
    spec:
      containers:
        - name: main
          image: app:1
          resources:
            requests:
              cpu: 100m
      nodeName: node-1
    status:
      phase: Running
      conditions:
        - type: Ready
          status: "True"
  - apiVersion: v1
    kind: Pod
    metadata:
      name: kube-proxy-1
      namespace: kube-system
      uid: Pod-kube-proxy-1
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: DaemonSet
          name: kube-proxy
          uid: DaemonSet-kube-proxy
          controller: true
      labels:
        app: kube-proxy
        controller-revision-hash: kube-proxy-5d4f
    spec:
      containers:
        - name: main
          image: app:1
          resources:
            requests:
              cpu: 100m
      nodeName: node-2
    status:
      phase: Running
      conditions:
        - type: Ready
          status: "True"
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: api
      namespace: shop
      uid: Deployment-api
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      replicas: 2
      selector:
        matchLabels:
          app: api
      template:
        metadata:
          labels:
            app: api
        spec:
          containers:
            - name: main
              image: app:1
              resources:
                requests:
                  cpu: 100m
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: api-1
      namespace: shop
      uid: ReplicaSet-api-1
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: api
          uid: Deployment-api
          controller: true
    spec:
      replicas: 2
      selector:
        matchLabels:
          app: api
      template:
        metadata:
          labels:
            app: api
        spec:
          containers:
            - name: main
              image: app:1
              resources:
                requests:
                  cpu: 100m
  - apiVersion: v1
    kind: Pod
    metadata:
      name: api-1-0
      namespace: shop
      uid: Pod-api-1-0
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: ReplicaSet
          name: api-1
          uid: ReplicaSet-api-1
          controller: true
      labels:
        app: api
    spec:
      containers:
        - name: main
          image: app:1
          resources:
            requests:
              cpu: 100m
      nodeName: node-1
    status:
      phase: Running
      conditions:
        - type: Ready
          status: "True"
  - apiVersion: v1
    kind: Pod
    metadata:
      name: api-1-1
      namespace: shop
      uid: Pod-api-1-1
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: ReplicaSet
          name: api-1
          uid: ReplicaSet-api-1
          controller: true
      labels:
        app: api
    spec:
      containers:
        - name: main
          image: app:1
          resources:
            requests:
              cpu: 100m
      nodeName: node-2
    status:
      phase: Running
      conditions:
        - type: Ready
          status: "True"
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata:
      name: api
      namespace: shop
      uid: PodDisruptionBudget-api
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      minAvailable: 2
      selector:
        matchLabels:
          app: api
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: db
      namespace: shop
      uid: Deployment-db
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      replicas: 1
      selector:
        matchLabels:
          app: db
      template:
        metadata:
          labels:
            app: db
        spec:
          containers:
            - name: main
              image: app:1
              resources:
                requests:
                  cpu: 100m
          volumes:
            - name: data
              persistentVolumeClaim:
                claimName: db
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: db-1
      namespace: shop
      uid: ReplicaSet-db-1
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: db
          uid: Deployment-db
          controller: true
    spec:
      replicas: 1
      selector:
        matchLabels:
          app: db
      template:
        metadata:
          labels:
            app: db
        spec:
          containers:
            - name: main
              image: app:1
              resources:
                requests:
                  cpu: 100m
          volumes:
            - name: data
              persistentVolumeClaim:
                claimName: db
  - apiVersion: v1
    kind: Pod
    metadata:
      name: db-1-0
      namespace: shop
      uid: Pod-db-1-0
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
      ownerReferences:
        - apiVersion: apps/v1
          kind: ReplicaSet
          name: db-1
          uid: ReplicaSet-db-1
          controller: true
      labels:
        app: db
    spec:
      containers:
        - name: main
          image: app:1
          resources:
            requests:
              cpu: 100m
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: db
      nodeName: node-2
    status:
      phase: Running
      conditions:
        - type: Ready
          status: "True"
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: db
      namespace: shop
      uid: PersistentVolumeClaim-db
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      accessModes:
        - ReadWriteOnce
      storageClassName: ""
      volumeName: db
      resources:
        requests:
          storage: 1Gi
    status:
      phase: Bound
  - apiVersion: v1
    kind: PersistentVolume
    metadata:
      name: db
      uid: PersistentVolume-db
      resourceVersion: "1"
      creationTimestamp: 2026-03-01T00:00:00Z
    spec:
      accessModes:
        - ReadWriteOnce
      storageClassName: ""
      capacity:
        storage: 1Gi
      csi:
        driver: disk.example.com
        volumeHandle: db
      claimRef:
        name: db
        namespace: shop
        uid: PersistentVolumeClaim-db
      nodeAffinity:
        required:
          nodeSelectorTerms:
            - matchExpressions:
                - key: topology.kubernetes.io/zone
                  operator: In
                  values:
                    - b
    status:
      phase: Bound
