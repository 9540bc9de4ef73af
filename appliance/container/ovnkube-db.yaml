# OVN's two databases, each a cluster of three, under the names and on the ports that ovn-kubernetes uses. docs/containers.md says more.
apiVersion: v1
kind: Service
metadata: {name: ovnkube-db, namespace: ovn-kubernetes}
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {name: ovnkube-db}
  ports:
    - {name: north, port: 6641}
    - {name: south, port: 6642}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ovnkube-db, namespace: ovn-kubernetes}
spec:
  minAvailable: 2
  selector: {matchLabels: {name: ovnkube-db}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ovnkube-db, namespace: ovn-kubernetes}
spec:
  serviceName: ovnkube-db
  replicas: 3
  # No member is ready without a second one.
  podManagementPolicy: Parallel
  selector: {matchLabels: {name: ovnkube-db}}
  template:
    metadata:
      labels: {name: ovnkube-db, ovn-db-pod: "true", component: network, type: infra}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 180
      securityContext: {runAsNonRoot: true, runAsUser: 10641, runAsGroup: 10641, fsGroup: 10641}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {name: ovnkube-db}}}
      containers:
        - name: nb-ovsdb
          image: understudy
          command: [container.sh, serve, /usr/share/ovn/ovn-nb.ovsschema, --cluster-secret=/etc/understudy/secret]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: UNDERSTUDY_HOST, value: $(POD_NAME).ovnkube-db}
            - {name: UNDERSTUDY_MEMBERS, value: ovnkube-db-0.ovnkube-db ovnkube-db-1.ovnkube-db ovnkube-db-2.ovnkube-db}
            - {name: UNDERSTUDY_PORT, value: "6641"}
            - {name: UNDERSTUDY_RAFT_PORT, value: "6643"}
            - {name: UNDERSTUDY_HTTP_PORT, value: "9641"}
          startupProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 2, timeoutSeconds: 6, failureThreshold: 300}
          livenessProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 10, timeoutSeconds: 6}
          readinessProbe: {exec: {command: [container.sh, probe, readyz]}, periodSeconds: 2, timeoutSeconds: 6}
          lifecycle: {preStop: {exec: {command: [understudy, drain, --timeout=150]}}}
          resources: {requests: {cpu: 500m, memory: 512Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/understudy}
            - {name: run-nb, mountPath: /run/understudy}
            - {name: secret, mountPath: /etc/understudy, readOnly: true}
        - name: sb-ovsdb
          image: understudy
          command: [container.sh, serve, /usr/share/ovn/ovn-sb.ovsschema, --cluster-secret=/etc/understudy/secret]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: UNDERSTUDY_HOST, value: $(POD_NAME).ovnkube-db}
            - {name: UNDERSTUDY_MEMBERS, value: ovnkube-db-0.ovnkube-db ovnkube-db-1.ovnkube-db ovnkube-db-2.ovnkube-db}
            - {name: UNDERSTUDY_PORT, value: "6642"}
            - {name: UNDERSTUDY_RAFT_PORT, value: "6644"}
            - {name: UNDERSTUDY_HTTP_PORT, value: "9642"}
          startupProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 2, timeoutSeconds: 6, failureThreshold: 300}
          livenessProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 10, timeoutSeconds: 6}
          readinessProbe: {exec: {command: [container.sh, probe, readyz]}, periodSeconds: 2, timeoutSeconds: 6}
          lifecycle: {preStop: {exec: {command: [understudy, drain, --timeout=150]}}}
          resources: {requests: {cpu: 500m, memory: 512Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/understudy}
            - {name: run-sb, mountPath: /run/understudy}
            - {name: secret, mountPath: /etc/understudy, readOnly: true}
      volumes:
        - {name: run-nb, emptyDir: {}}
        - {name: run-sb, emptyDir: {}}
        - {name: secret, secret: {secretName: ovnkube-db, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
