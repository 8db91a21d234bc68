# Pods as people describe them for the image `zookeeper`. The default strategy rolls them from the last to the first.
apiVersion: v1
kind: Service
metadata: { name: zk-peers }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: zk } }
---
apiVersion: v1
kind: Service
metadata: { name: zk }
spec: { selector: { app: zk }, ports: [{ port: 2181 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: zk }
spec:
  serviceName: zk-peers
  replicas: 3
  podManagementPolicy: POLICY
  selector: { matchLabels: { app: zk } }
  template:
    metadata: { labels: { app: zk } }
    spec:
      securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: zookeeper
          image: IMAGE
          command:
            [bash, -c, "ZOO_MY_ID=$((${HOSTNAME##*-} + 1)) exec /docker-entrypoint.sh zkServer.sh start-foreground"]
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zk-0.zk-peers.NAMESPACE.svc.cluster.local:2888:3888;2181
                server.2=zk-1.zk-peers.NAMESPACE.svc.cluster.local:2888:3888;2181
                server.3=zk-2.zk-peers.NAMESPACE.svc.cluster.local:2888:3888;2181
            - { name: ZOO_4LW_COMMANDS_WHITELIST, value: "srvr,ruok" }
            - { name: ZOO_CFG_EXTRA, value: "maxSessionTimeout=120000 electionPortBindRetry=0" }
          readinessProbe: &ruok
            exec: { command: [bash, -c, "echo ruok | nc -w 4 127.0.0.1 2181 | grep -q imok"] }
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe: { <<: *ruok, initialDelaySeconds: 30, periodSeconds: 10, failureThreshold: 6 }
          volumeMounts: [{ name: data, mountPath: /data }, { name: datalog, mountPath: /datalog }]
  volumeClaimTemplates:
    - {
        metadata: { name: data },
        spec: &claim { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } },
      }
    - { metadata: { name: datalog }, spec: *claim }
