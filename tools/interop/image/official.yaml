# Three servers, as people describe them for the image `zookeeper`. Each calls itself 0.0.0.0.
x-server: &server
  image: ${IMAGE}
  read_only: true
  cap_drop: [ALL]
x-variables: &variables
  ZOO_4LW_COMMANDS_WHITELIST: ruok, conf, mntr
  ZOO_CFG_EXTRA: maxSessionTimeout=77000 metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
  ZOO_AUTOPURGE_PURGEINTERVAL: 1
  ZOO_IMPORT_FROM: ${FROM:-}
services:
  zoo1:
    <<: *server
    volumes: ["${WORK}/1/data:/data", "${WORK}/1/log:/datalog"]
    environment:
      <<: *variables
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=0.0.0.0:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  zoo2:
    <<: *server
    volumes: ["${WORK}/2/data:/data", "${WORK}/2/log:/datalog"]
    environment:
      <<: *variables
      ZOO_MY_ID: 2
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=0.0.0.0:2888:3888;2181 server.3=zoo3:2888:3888;2181
  zoo3:
    <<: *server
    volumes: ["${WORK}/3/data:/data", "${WORK}/3/log:/datalog"]
    environment:
      <<: *variables
      ZOO_MY_ID: 3
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=0.0.0.0:2888:3888;2181
