# Three servers, as people describe them for `confluentinc/cp-zookeeper`.
x-variables: &variables
  ZOOKEEPER_CLIENT_PORT: 22181
  ZOOKEEPER_TICK_TIME: 1500
  ZOOKEEPER_SERVERS: zoo1:2888:3888;zoo2:2888:3888;zoo3:2888:3888
  KAFKA_OPTS: -Dzookeeper.4lw.commands.whitelist=*
services:
  zoo1:
    image: ${IMAGE}
    volumes: ["data:/var/lib/zookeeper/data", "log:/var/lib/zookeeper/log"]
    environment: { <<: *variables, ZOOKEEPER_SERVER_ID: 1 }
  zoo2: { image: "${IMAGE}", environment: { <<: *variables, ZOOKEEPER_SERVER_ID: 2 } }
  zoo3:
    image: ${IMAGE}
    command: [bash, -c, "ZOOKEEPER_SERVER_ID=3 exec /etc/confluent/docker/run"]
    environment: *variables
volumes:
  data:
  log:
