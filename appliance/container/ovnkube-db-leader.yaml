# One address for the leader of each database of ovnkube-db.yaml. A service cannot choose by role, so HAProxy asks each member whether it leads.
apiVersion: v1
kind: Service
metadata: {name: ovnkube-db-leader, namespace: ovn-kubernetes}
spec:
  selector: {name: ovnkube-db-leader}
  ports:
    - {name: north, port: 6641}
    - {name: south, port: 6642}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ovnkube-db-leader, namespace: ovn-kubernetes}
data:
  haproxy.cfg: |
    global
      maxconn 4000
    resolvers cluster
      parse-resolv-conf
    defaults
      mode tcp
      timeout connect 2s
      timeout client 1h
      timeout server 1h
      timeout check 5s
      default-server check inter 500ms rise 1 fall 2 on-marked-down shutdown-sessions resolvers cluster init-addr libc,none
    listen north
      bind "${POD_IP}:6641"
      option tcp-check
      tcp-check send '{"id":0,"method":"transact","params":["_Server",{"op":"select","table":"Database","where":[["model","==","clustered"]],"columns":["leader"]}]}'
      tcp-check expect min-recv 1 string '"leader":true'
      server db-0 ovnkube-db-0.ovnkube-db.ovn-kubernetes.svc.cluster.local:6641
      server db-1 ovnkube-db-1.ovnkube-db.ovn-kubernetes.svc.cluster.local:6641
      server db-2 ovnkube-db-2.ovnkube-db.ovn-kubernetes.svc.cluster.local:6641
    listen south
      bind "${POD_IP}:6642"
      option tcp-check
      tcp-check send '{"id":0,"method":"transact","params":["_Server",{"op":"select","table":"Database","where":[["model","==","clustered"]],"columns":["leader"]}]}'
      tcp-check expect min-recv 1 string '"leader":true'
      server db-0 ovnkube-db-0.ovnkube-db.ovn-kubernetes.svc.cluster.local:6642
      server db-1 ovnkube-db-1.ovnkube-db.ovn-kubernetes.svc.cluster.local:6642
      server db-2 ovnkube-db-2.ovnkube-db.ovn-kubernetes.svc.cluster.local:6642
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ovnkube-db-leader, namespace: ovn-kubernetes}
spec:
  replicas: 2
  selector: {matchLabels: {name: ovnkube-db-leader}}
  template:
    metadata:
      labels: {name: ovnkube-db-leader, component: network, type: infra}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: haproxy
          image: haproxy:lts
          env:
            # IPv4 or IPv6, as the cluster has it.
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          volumeMounts:
            - {name: configuration, mountPath: /usr/local/etc/haproxy, readOnly: true}
      volumes:
        - {name: configuration, configMap: {name: ovnkube-db-leader}}
