# Pods as Stackable's operator makes them: a shell prepares the files, and starts bin/zkServer.sh as its child.
apiVersion: v1
kind: Service
metadata: { name: stackable }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: stackable } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: stackable }
spec:
  serviceName: stackable
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: stackable } }
  template:
    metadata: { labels: { app: stackable } }
    spec:
      securityContext: { fsGroup: 1000 }
      initContainers:
        - name: prepare
          image: IMAGE
          command:
            [
              bash,
              -ec,
              "cp -L /stackable/config/* /stackable/rwconfig; expr 1 + ${HOSTNAME##*-} > /stackable/data/myid",
            ]
          volumeMounts: &mounts
            - { name: empty, subPath: data, mountPath: /stackable/data }
            - { name: empty, subPath: rwconfig, mountPath: /stackable/rwconfig }
            - { name: files, mountPath: /stackable/config }
            - { name: tls, mountPath: /stackable/quorum_tls }
      containers:
        - name: zookeeper
          image: IMAGE
          command: [bash, -euc]
          args:
            - |
              containerdebug --loop &
              bin/zkServer.sh start-foreground /stackable/rwconfig/zoo.cfg &
              trap "kill $!; wait" TERM
              wait $!
          env:
            - { name: ZOOCFGDIR, value: /stackable/rwconfig }
            - { name: SERVER_JVMFLAGS, value: "-javaagent:/stackable/jmx/agent.jar=9505:/stackable/jmx/server.yaml" }
          readinessProbe:
            exec: { command: [bash, -c, "{ echo srvr >&0; grep ^Mode; } <>/dev/tcp/127.0.0.1/2181"] }
            timeoutSeconds: 5
          volumeMounts: *mounts
      volumes:
        - { name: empty, emptyDir: {} }
        - { name: files, configMap: { name: stackable } }
        - { name: tls, secret: { secretName: tls } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: stackable }
data:
  zoo.cfg: |
    clientPort=2181
    dataDir=/stackable/data
    server.1=stackable-0.stackable.NAMESPACE.svc.cluster.local\:2888\:3888;2181
    server.2=stackable-1.stackable.NAMESPACE.svc.cluster.local\:2888\:3888;2181
    server.3=stackable-2.stackable.NAMESPACE.svc.cluster.local\:2888\:3888;2181
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
    ssl.quorum.keyStore.location=/stackable/quorum_tls/store.p12
    ssl.quorum.keyStore.password=changeit
    ssl.quorum.trustStore.location=/stackable/quorum_tls/ca.crt
    sslQuorum=true
