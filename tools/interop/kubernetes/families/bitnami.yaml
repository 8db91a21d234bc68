# Pods with the command, variables, mounts and probe that Bitnami's chart gives them.
apiVersion: v1
kind: Service
metadata: { name: bitnami }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: bitnami } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: bitnami }
spec:
  serviceName: bitnami
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: bitnami } }
  template:
    metadata: { labels: { app: bitnami } }
    spec:
      securityContext: { runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001 }
      containers:
        - name: zookeeper
          image: IMAGE
          command: [bash, -c, "ZOO_SERVER_ID=$((${HOSTNAME##*-} + 1)) exec /entrypoint.sh /run.sh"]
          securityContext: { readOnlyRootFilesystem: true }
          env:
            - name: ZOO_SERVERS
              value: >-
                bitnami-0.bitnami.NAMESPACE.svc.cluster.local:2888:3888::1
                bitnami-1.bitnami.NAMESPACE.svc.cluster.local:2888:3888::2
                bitnami-2.bitnami.NAMESPACE.svc.cluster.local:2888:3888::3
            - { name: ALLOW_ANONYMOUS_LOGIN, value: "yes" }
            - { name: ZOO_4LW_COMMANDS_WHITELIST, value: "srvr, mntr, ruok" }
            - { name: ZOO_DATA_LOG_DIR, value: "" }
            - { name: ZOO_ENABLE_AUTH, value: "no" }
            - { name: ZOO_ENABLE_PROMETHEUS_METRICS, value: "yes" }
            - { name: ZOO_HEAP_SIZE, value: "1024" }
            - { name: ZOO_LISTEN_ALLIPS_ENABLED, value: "no" }
            - { name: ZOO_LOG_LEVEL, value: ERROR }
            - { name: ZOO_PRE_ALLOC_SIZE, value: "65536" }
            - { name: ZOO_PROMETHEUS_METRICS_PORT_NUMBER, value: "9141" }
            - { name: ZOO_TLS_CLIENT_ENABLE, value: "true" }
            - { name: ZOO_TLS_CLIENT_KEYSTORE_FILE, value: /opt/bitnami/zookeeper/config/certs/client/store.p12 }
            - { name: ZOO_TLS_CLIENT_KEYSTORE_PASSWORD, value: changeit }
            - { name: ZOO_TLS_CLIENT_TRUSTSTORE_FILE, value: /opt/bitnami/zookeeper/config/certs/client/ca.crt }
          readinessProbe: { exec: { command: [/opt/bitnami/scripts/zookeeper/healthcheck.sh] }, timeoutSeconds: 5 }
          volumeMounts:
            - { name: empty, subPath: conf, mountPath: /opt/bitnami/zookeeper/conf }
            - { name: empty, subPath: logs, mountPath: /opt/bitnami/zookeeper/logs }
            - { name: empty, subPath: data, mountPath: /bitnami/zookeeper }
            - { name: tls, mountPath: /opt/bitnami/zookeeper/config/certs/client }
      volumes: [{ name: empty, emptyDir: {} }, { name: tls, secret: { secretName: tls } }]
