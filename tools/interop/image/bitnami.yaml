# Three servers with authentication, as people describe them for `bitnami/zookeeper`.
x-variables: &variables
  ZOO_SERVERS: zoo1:2888:3888,zoo2:2888:3888,zoo3:2888:3888
  ZOO_ENABLE_AUTH: "yes"
  ZOO_SERVER_USERS: kafka,solr
  ZOO_SERVER_PASSWORDS: 'o"ne,two'
  ZOO_CLIENT_USER: kafka
  ZOO_CLIENT_PASSWORD: 'o"ne'
  ZOO_ENABLE_QUORUM_AUTH: "yes"
  ZOO_QUORUM_LEARNER_USER: server
  ZOO_QUORUM_LEARNER_PASSWORD: three
  ZOO_QUORUM_SERVER_USERS: server
  ZOO_QUORUM_SERVER_PASSWORDS: three
services:
  zoo1: { image: "${IMAGE}", volumes: ["one:/bitnami"], environment: { <<: *variables, ZOO_SERVER_ID: 1 } }
  zoo2: { image: "${IMAGE}", volumes: ["two:/bitnami/zookeeper"], environment: { <<: *variables, ZOO_SERVER_ID: 2 } }
  zoo3: { image: "${IMAGE}", user: "1001", environment: { <<: *variables, ZOO_SERVER_ID: 3 } }
volumes:
  one:
  two:
