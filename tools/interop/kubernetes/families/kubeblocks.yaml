# Pods as KubeBlocks makes them: Bitnami's paths, ids from 0, mounted files, and a super user in JVMFLAGS.
apiVersion: v1
kind: Service
metadata: { name: kubeblocks }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: kubeblocks } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kubeblocks }
spec:
  serviceName: kubeblocks
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: kubeblocks } }
  template:
    metadata: { labels: { app: kubeblocks } }
    spec:
      securityContext: { runAsUser: 1001, runAsGroup: 0, fsGroup: 0 }
      containers:
        - name: zookeeper
          image: IMAGE
          command: [bash, -c]
          args:
            - |
              export ZOO_SERVER_ID=${HOSTNAME##*-}
              echo $ZOO_SERVER_ID > /bitnami/zookeeper/data/myid
              digest=$(printf admin:secret | openssl sha1 -binary | base64)
              export JVMFLAGS="-Xmx256M -Dzookeeper.DigestAuthenticationProvider.superDigest=admin:$digest"
              exec /entrypoint.sh /run.sh
          env: [{ name: ZOO_ENABLE_AUTH, value: "yes" }]
          readinessProbe: { exec: { command: [bash, -c, "nc localhost 2181 <<< ruok | grep imok"] }, timeoutSeconds: 5 }
          volumeMounts:
            - { name: empty, subPath: data, mountPath: /bitnami/zookeeper/data }
            - { name: empty, subPath: log, mountPath: /bitnami/zookeeper/log }
            - { name: files, subPath: zoo.cfg, mountPath: /opt/bitnami/zookeeper/conf/zoo.cfg }
            - { name: files, mountPath: /opt/bitnami/zookeeper/dynamic }
      volumes: [{ name: empty, emptyDir: {} }, { name: files, configMap: { name: kubeblocks } }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: kubeblocks }
data:
  zoo.cfg: |
    4lw.commands.whitelist=conf, mntr, ruok, srvr, stat, sync
    audit.enable=true
    clientPort=2181
    dataDir=/bitnami/zookeeper/data
    dataLogDir=/bitnami/zookeeper/log
    dynamicConfigFile=/opt/bitnami/zookeeper/dynamic/servers
    reconfigEnabled=true
    standaloneEnabled=false
  servers: |
    server.0=kubeblocks-0.kubeblocks.NAMESPACE.svc.cluster.local:2888:3888:participant
    server.1=kubeblocks-1.kubeblocks.NAMESPACE.svc.cluster.local:2888:3888:participant
    server.2=kubeblocks-2.kubeblocks.NAMESPACE.svc.cluster.local:2888:3888:participant
