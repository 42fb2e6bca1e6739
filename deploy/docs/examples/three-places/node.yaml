# One node of a ring in Kubernetes: the device amber in Frankfurt, which the ring file lists as
#
#   { name = amber, address = "amber.fra.svc.cluster.local:25520", beats = "amber.fra.svc.cluster.local:25521" }
#
# Each place is a namespace and each node a Service, so amber is amber.fra.svc.cluster.local, its recorded address. If the places
# are separate Kubernetes clusters, make the Service a LoadBalancer, and give the ceremony the names of the load balancers instead.
#
# Copy the node's directory from the ceremony (node.conf, keys, shares, log) onto its volume once, and add this line to its node.conf, because the
# Service's address is not the pod's:
#
#   bind { host = "0.0.0.0" }
#
# Every other node is the same with its own name and namespace. Only devices have the port for heartbeats. A coordinator also has port 8443.
# Heartbeat sources and satellites have one UDP port (their address): leave out their livenessProbe, or they are killed every minute.
apiVersion: v1
kind: Service
metadata: { name: amber, namespace: fra }
spec:
  publishNotReadyAddresses: true   # a node becomes a member only if the others can reach it
  selector: { node: amber }
  ports:
    - { name: cluster, port: 25520 }
    - { name: beats, port: 25521, protocol: UDP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: amber, namespace: fra }
spec:
  serviceName: amber
  replicas: 1                      # never two: a node's log and shares must not be used twice
  selector: { matchLabels: { node: amber } }
  template:
    metadata: { labels: { node: amber } }
    spec:
      terminationGracePeriodSeconds: 20
      securityContext: { runAsUser: 10001, runAsGroup: 10001, runAsNonRoot: true }   # no fsGroup: it would open the secret files to a group
      containers:
        - name: node
          image: localhost/countersign:latest   # deploy/src/dist/image.sh builds it
          imagePullPolicy: IfNotPresent         # it is loaded on the machine, not pulled
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: 100m, memory: 300Mi }, limits: { memory: 400Mi } }
          ports: [{ containerPort: 25520 }, { containerPort: 25521, protocol: UDP }]
          livenessProbe: { tcpSocket: { port: 25520 }, initialDelaySeconds: 30, periodSeconds: 10 }
          volumeMounts:
            - { name: node, mountPath: /node, subPath: node }   # a directory of its own: mode 0700, owner 10001
            - { name: tmp, mountPath: /tmp }
      volumes: [{ name: tmp, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: node }
      spec: { accessModes: [ReadWriteOncePod], resources: { requests: { storage: 1Gi } } }
