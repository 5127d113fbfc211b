# Stands in for what Traefik's chart installs. Both ports answer in plain HTTP.
apiVersion: v1
kind: Service
metadata: { name: traefik, namespace: kube-system }
spec:
  type: LoadBalancer
  selector: { app.kubernetes.io/name: traefik }
  ports:
    - { name: web, port: 80, targetPort: 8000 }
    - { name: websecure, port: 443, targetPort: 8443 }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: traefik, namespace: kube-system }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: traefik } }
  template:
    metadata: { labels: { app.kubernetes.io/name: traefik } }
    spec:
      tolerations: [{ key: CriticalAddonsOnly, operator: Exists }]
      containers:
        - name: traefik
          image: stand-in/traefik
          command:
            [sh, -c, "cd /data && echo OK >ping && busybox httpd -p 8443 && exec busybox httpd -f -p 8000"]
          readinessProbe: { httpGet: { path: /ping, port: 8000 } }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, emptyDir: {} }]
