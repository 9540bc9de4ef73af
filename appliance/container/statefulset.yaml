# OVN's two databases, each a cluster of three with TLS. It needs the secret ovsdb-tls; see docs/containers.md.
apiVersion: v1
kind: Service
metadata: {name: ovsdb}
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: ovsdb}
  ports:
    - {name: nb, port: 6641}
    - {name: sb, port: 6642}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: ovsdb}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: ovsdb}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ovsdb}
spec:
  serviceName: ovsdb
  replicas: 3
  # No member is ready without a second one.
  podManagementPolicy: Parallel
  selector: {matchLabels: {app.kubernetes.io/name: ovsdb}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ovsdb}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 180
      securityContext:
        runAsNonRoot: true
        runAsUser: 10641
        runAsGroup: 10641
        fsGroup: 10641
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: ovsdb}}}
      containers:
        - name: nb
          image: understudy
          command: [container.sh, serve, /usr/share/ovn/ovn-nb.ovsschema]
          args:
            - --private-key=/etc/understudy/tls/tls.key
            - --certificate=/etc/understudy/tls/tls.crt
            - --ca-cert=/etc/understudy/tls/ca.crt
            - --ssl-server-certificates=ovsdb
            - --ssl-admin-certificates=control
            - --archive
            - --archive-max-size=2G
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: UNDERSTUDY_HOST, value: $(POD_NAME).ovsdb}
            - {name: UNDERSTUDY_MEMBERS, value: ovsdb-0.ovsdb ovsdb-1.ovsdb ovsdb-2.ovsdb}
            - {name: UNDERSTUDY_PORT, value: "6641"}
            - {name: UNDERSTUDY_RAFT_PORT, value: "6643"}
            - {name: UNDERSTUDY_HTTP_PORT, value: "9641"}
          ports:
            - {name: nb, containerPort: 6641}
            - {name: nb-raft, containerPort: 6643}
          startupProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 2, timeoutSeconds: 6, failureThreshold: 300}
          livenessProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 10, timeoutSeconds: 6}
          readinessProbe: {exec: {command: [container.sh, probe, readyz]}, periodSeconds: 2, timeoutSeconds: 6}
          lifecycle: {preStop: {exec: {command: [understudy, drain, --timeout=150]}}}
          # The server sizes its heap from the limit.
          resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {memory: 2Gi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/understudy}
            - {name: run-nb, mountPath: /run/understudy}
            - {name: tls, mountPath: /etc/understudy/tls, readOnly: true}
        - name: sb
          image: understudy
          command: [container.sh, serve, /usr/share/ovn/ovn-sb.ovsschema]
          args:
            - --private-key=/etc/understudy/tls/tls.key
            - --certificate=/etc/understudy/tls/tls.crt
            - --ca-cert=/etc/understudy/tls/ca.crt
            - --ssl-server-certificates=ovsdb
            - --ssl-admin-certificates=control
            - --ssl-role=ovn-controller
            - --inactivity-probe=60000
            - --archive
            - --archive-max-size=2G
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: UNDERSTUDY_HOST, value: $(POD_NAME).ovsdb}
            - {name: UNDERSTUDY_MEMBERS, value: ovsdb-0.ovsdb ovsdb-1.ovsdb ovsdb-2.ovsdb}
            - {name: UNDERSTUDY_PORT, value: "6642"}
            - {name: UNDERSTUDY_RAFT_PORT, value: "6644"}
            - {name: UNDERSTUDY_HTTP_PORT, value: "9642"}
          ports:
            - {name: sb, containerPort: 6642}
            - {name: sb-raft, containerPort: 6644}
          startupProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 2, timeoutSeconds: 6, failureThreshold: 300}
          livenessProbe: {exec: {command: [container.sh, probe, livez]}, periodSeconds: 10, timeoutSeconds: 6}
          readinessProbe: {exec: {command: [container.sh, probe, readyz]}, periodSeconds: 2, timeoutSeconds: 6}
          lifecycle: {preStop: {exec: {command: [understudy, drain, --timeout=150]}}}
          # The server sizes its heap from the limit.
          resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {memory: 2Gi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/understudy}
            - {name: run-sb, mountPath: /run/understudy}
            - {name: tls, mountPath: /etc/understudy/tls, readOnly: true}
      volumes:
        - {name: run-nb, emptyDir: {}}
        - {name: run-sb, emptyDir: {}}
        - {name: tls, secret: {secretName: ovsdb-tls, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
