#!/bin/bash
# zkServer.sh start-foreground [zoo.cfg]
# shellcheck disable=SC2086 # several flags
exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${JVMFLAGS:-} -cp '/jars/*' \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "${2:-/conf/zoo.cfg}"
