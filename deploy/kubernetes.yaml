# A world on two nodes. It needs a PostgreSQL database named `db`, an ingress controller, a certificate for play.example
# and *.play.example in the secret `tls`, and a secret `egregore` with `db-password` and `api-keys`: docs/operations.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: world
spec:
  serviceName: world
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: world }
  template:
    metadata:
      labels: { app: world }
    spec:
      terminationGracePeriodSeconds: 30
      containers:
        - name: node
          # From the registry that your cluster uses.
          image: world
          args:
            - MyGame.dll
            - --url=http://0.0.0.0:5170
            - --data=/data
            # Where the ingress controller comes from.
            - --proxy=10.0.0.0/8
            - --origin=https://play.example
            - --cluster=Host=db;Database=egregore;Username=egregore
            - --node-url=https://$(POD_NAME).play.example
            - --node-endpoint=$(POD_IP):15170
            - --api-keys=/run/egregore/api-keys
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: PGPASSWORD
              valueFrom: { secretKeyRef: { name: egregore, key: db-password } }
          ports:
            - { name: http, containerPort: 5170 }
            - { name: nodes, containerPort: 15170 }
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: { cpu: '1', memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: keys, mountPath: /run/egregore, readOnly: true }
      volumes:
        - name: keys
          secret: { secretName: egregore, items: [{ key: api-keys, path: api-keys }] }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
---
# Pages come from any node.
apiVersion: v1
kind: Service
metadata:
  name: world
spec:
  selector: { app: world }
  ports: [{ name: http, port: 5170 }]
---
# Players speak with the node that runs their world: one of these for each replica.
apiVersion: v1
kind: Service
metadata:
  name: world-0
spec:
  selector: { statefulset.kubernetes.io/pod-name: world-0 }
  publishNotReadyAddresses: true
  ports: [{ name: http, port: 5170 }]
---
apiVersion: v1
kind: Service
metadata:
  name: world-1
spec:
  selector: { statefulset.kubernetes.io/pod-name: world-1 }
  publishNotReadyAddresses: true
  ports: [{ name: http, port: 5170 }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: world
  annotations:
    nginx.ingress.kubernetes.io/proxy-read-timeout: '120'
spec:
  tls: [{ secretName: tls, hosts: [play.example, '*.play.example'] }]
  rules:
    - host: play.example
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: world, port: { name: http } } } }
    - host: world-0.play.example
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: world-0, port: { name: http } } } }
    - host: world-1.play.example
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: world-1, port: { name: http } } } }
---
# Never both at once: while one node moves house, the other has all worlds.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: world
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: world }
---
# Whoever reaches the nodes' own port can do everything.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: world
spec:
  podSelector:
    matchLabels: { app: world }
  ingress:
    - ports: [{ port: http }]
    - ports: [{ port: nodes }]
      from: [{ podSelector: { matchLabels: { app: world } } }]
