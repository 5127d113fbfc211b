# Four shards of `pointsman watch`, for Kubernetes 1.28 or later. README.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: pointsman-watch
  labels: { app.kubernetes.io/name: pointsman-watch }
spec:
  # Prometheus must scrape every pod, including those that are not ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: pointsman-watch }
  ports:
    - { name: metrics, port: 19600 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pointsman-watch
  labels: { app.kubernetes.io/name: pointsman-watch }
spec:
  # Change this together with POINTSMAN_SHARD.
  replicas: 4
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  serviceName: pointsman-watch
  selector:
    matchLabels: { app.kubernetes.io/name: pointsman-watch }
  template:
    metadata:
      labels: { app.kubernetes.io/name: pointsman-watch }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The pause container then reaps orphaned ssh processes.
      shareProcessNamespace: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: pointsman-watch }
      containers:
        - name: watch
          # Build it from the Dockerfile. No image is published.
          image: registry.invalid/pointsman-watch:0.5.0
          workingDir: /fleet
          # A new pod cannot tell that the lock's holder was killed. The StatefulSet already runs each shard at most once.
          command:
            - sh
            - -c
            - rm -rf /state/pointsman/*/watch/shard-*/lock && exec pointsman watch "$@"
            - sh
          args: [--listen, "0.0.0.0:19600", --json]
          env:
            - name: INDEX
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - { name: POINTSMAN_SHARD, value: $(INDEX)/4 }
            - { name: XDG_STATE_HOME, value: /state }
            - { name: NODE_OPTIONS, value: --max-old-space-size=3072 }
            - name: POINTSMAN_WEBHOOK
              valueFrom:
                secretKeyRef: { name: pointsman-watch, key: webhook, optional: true }
          ports:
            - { name: metrics, containerPort: 19600 }
          # There is no liveness probe: a shard does not answer while it computes a baseline.
          readinessProbe:
            httpGet: { path: /metrics, port: metrics }
            timeoutSeconds: 10
            periodSeconds: 30
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /state }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: ssh
          secret: { secretName: pointsman-watch, defaultMode: 288 } # 0440
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
