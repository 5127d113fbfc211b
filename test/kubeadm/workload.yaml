apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      topologySpreadConstraints:
        - {
            maxSkew: 1,
            topologyKey: kubernetes.io/hostname,
            whenUnsatisfiable: ScheduleAnyway,
            labelSelector: { matchLabels: { app: web } },
          }
      containers:
        - name: web
          image: localhost/lab/busybox:1
          # / is the pod's name; /big needs packets of the full size.
          command:
            [
              sh,
              -c,
              "hostname >/tmp/index.html; head -c 30000 /dev/zero >/tmp/big; exec httpd -f -p 8080 -h /tmp",
            ]
          # Without a request, a pod gets no CPU for seconds while an API server starts on its node.
          resources: { requests: { cpu: 200m } }
          readinessProbe: { httpGet: { path: /, port: 8080 }, timeoutSeconds: 5, periodSeconds: 3 }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  clusterIP: 10.96.0.80
  clusterIPs: ["WEB_ADDRESSES"]
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080, nodePort: 30080 }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: client }
spec:
  selector: { matchLabels: { app: client } }
  template:
    metadata: { labels: { app: client } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: localhost/lab/busybox:1
          command: [python3, /usr/local/lib/client.py]
          resources: { requests: { cpu: 200m } }
          volumeMounts: [{ name: usr, mountPath: /usr, readOnly: true }, { name: log, mountPath: /log }]
      # Python comes from the node.
      volumes: [{ name: usr, hostPath: { path: /usr } }, { name: log, hostPath: { path: /var/log } }]
