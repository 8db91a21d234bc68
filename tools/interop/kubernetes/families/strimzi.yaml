# Pods as Strimzi's operator makes them: a script of the image, certificates by the pods' names, TLS on every port.
apiVersion: v1
kind: Service
metadata: { name: strimzi }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: strimzi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: strimzi }
spec:
  serviceName: strimzi
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: strimzi } }
  template:
    metadata: { labels: { app: strimzi } }
    spec:
      securityContext: { fsGroup: 0 }
      containers:
        - name: zookeeper
          image: IMAGE
          args: [/opt/kafka/zookeeper_run.sh]
          env:
            - { name: ZOOKEEPER_METRICS_ENABLED, value: "true" }
            - { name: ZOOKEEPER_SNAPSHOT_CHECK_ENABLED, value: "true" }
            - {
                name: ZOOKEEPER_CONFIGURATION,
                value: "tickTime=2000\ninitLimit=5\nsyncLimit=2\nautopurge.purgeInterval=1\n",
              }
          readinessProbe: { exec: { command: [/opt/kafka/zookeeper_healthcheck.sh] }, timeoutSeconds: 5 }
          volumeMounts:
            - { name: empty, mountPath: /var/lib/zookeeper }
            - { name: files, mountPath: /opt/kafka/custom-config }
            - { name: nodes, mountPath: /opt/kafka/zookeeper-node-certs }
            - { name: authority, mountPath: /opt/kafka/cluster-ca-certs }
      volumes:
        - { name: empty, emptyDir: {} }
        - { name: files, configMap: { name: strimzi } }
        - { name: authority, secret: { secretName: tls, items: [{ key: ca.crt, path: ca.crt }] } }
        - name: nodes
          secret:
            secretName: tls
            items:
              - { key: tls.crt, path: strimzi-0.crt }
              - { key: tls.key, path: strimzi-0.key }
              - { key: tls.crt, path: strimzi-1.crt }
              - { key: tls.key, path: strimzi-1.key }
              - { key: tls.crt, path: strimzi-2.crt }
              - { key: tls.key, path: strimzi-2.key }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: strimzi }
data: { zookeeper.node-count: "3" }
