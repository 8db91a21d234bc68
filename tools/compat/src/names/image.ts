/** The configuration that the image's entry point derives from environment variables. No image is built. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "../context.ts";
import type { Names } from "./names.ts";

const STORES = ["CLIENT", "QUORUM"]
  .flatMap((side) =>
    ["KEYSTORE", "TRUSTSTORE"].map(
      (store) => `ZOO_TLS_${side}_${store}_FILE=/${side}.${store}  ZOO_TLS_${side}_${store}_PASSWORD=${side}-${store}`,
    ),
  )
  .join("\n");
const CONFLUENT =
  `4LW_COMMANDS_WHITELIST ADMIN_COMMAND_URL ADMIN_ENABLE_SERVER ADMIN_IDLE_TIMEOUT ADMIN_SERVER_ADDRESS ADMIN_SERVER_PORT AUTH_PROVIDER_SASL AUTH_PROVIDER_X509
  CLIENT_PORT_UNIFICATION CLIENT_PORT CLIENT_PORT_ADDRESS CNX_TIMEOUT ELECTION_ALG FORCE_SYNC FSYNC_WARNING_THRESHOLDMS GLOBAL_OUTSTANDING_LIMIT INIT_LIMIT JUTE_MAX_BUFFER LEADER_SERVES
  MAX_CLIENT_CNXNS MAX_SESSION_TIMEOUT MIN_SESSION_TIMEOUT PRE_ALLOC_SIZE QUORUM_LISTEN_ON_ALL_IPS SECURE_CLIENT_PORT SERVER_CNXN_FACTORY SKIP_ACL SNAP_COUNT SSL_AUTH_PROVIDER SSL_QUORUM
  SYNC_ENABLED SYNC_LIMIT TICK_TIME X509_AUTHENTICATION_PROVIDER_SUPER_USER ${`CIPHER_SUITES CLIENT_AUTH CRL ENABLED_PROTOCOLS HOSTNAME_VERIFICATION KEYSTORE_LOCATION KEYSTORE_PASSWORD
  KEYSTORE_TYPE OCPS TRUSTSTORE_LOCATION TRUSTSTORE_PASSWORD TRUSTSTORE_TYPE`.replace(
    /\S+/g,
    "SSL_$& SSL_QUORUM_$&",
  )}`.replace(/\S+/g, "ZOOKEEPER_$&=$&\n");
/**
 * Two spaces or a line break separate variables. The id is 2, because Bitnami's server 1 would connect to its own port.
 */
const CONTAINERS = {
  "official, without variables": "ZOO_IMAGE=official",
  official: `ZOO_MY_ID=2  ZOO_SERVERS=server.1=a:2888:3888 server.2=b:2888:3888  ZOO_CFG_EXTRA=maxSessionTimeout=60000 skipACL=yes  ZOO_DATA_DIR=/its/data  ZOO_DATA_LOG_DIR=/its/log  ZOO_PORT=2182
    ZOO_TICK_TIME=2001  ZOO_INIT_LIMIT=6  ZOO_SYNC_LIMIT=3  ZOO_MAX_CLIENT_CNXNS=61  ZOO_STANDALONE_ENABLED=false  ZOO_ADMINSERVER_ENABLED=false  ZOO_4LW_COMMANDS_WHITELIST=srvr,mntr`,
  "Bitnami's, without variables": "ZOO_IMAGE=bitnami",
  "Bitnami's": `ZOO_SERVER_ID=2  ZOO_SERVERS=a:2888:3888,b:2888:3888,c:2888:3888:observer::7  ALLOW_ANONYMOUS_LOGIN=no  ZOO_PORT_NUMBER=26390  ZOO_LOG_LEVEL=DEBUG  ZOO_DATA_LOG_DIR=/its/log
    ZOO_TICK_TIME=2001  ZOO_INIT_LIMIT=6  ZOO_SYNC_LIMIT=3  ZOO_MAX_CNXNS=1000  ZOO_MAX_CLIENT_CNXNS=61  ZOO_MAX_SESSION_TIMEOUT=50000  ZOO_4LW_COMMANDS_WHITELIST=srvr,mntr  ZOO_RECONFIG_ENABLED=yes
    ZOO_LISTEN_ALLIPS_ENABLED=yes  ZOO_PEER_TYPE=participant  ZOO_ENABLE_ADMIN_SERVER=yes  ZOO_ADMIN_SERVER_ADDRESS=::1  ZOO_ADMIN_SERVER_PORT_NUMBER=8081  ZOO_ENABLE_PROMETHEUS_METRICS=yes
    ZOO_PROMETHEUS_METRICS_PORT_NUMBER=7001  ZOO_TLS_CLIENT_ENABLE=true  ZOO_TLS_PORT_NUMBER=3182  ZOO_TLS_CLIENT_AUTH=want  ZOO_TLS_QUORUM_ENABLE=true  ZOO_TLS_QUORUM_CLIENT_AUTH=need
    ZOO_ENABLE_AUTH=yes  ZOO_CLIENT_USER=ann  ZOO_CLIENT_PASSWORD_FILE=password  ZOO_SERVER_USERS=ann,bob  ZOO_SERVER_PASSWORDS=anns,bobs  ZOO_ENABLE_QUORUM_AUTH=yes  ZOO_QUORUM_LEARNER_USER=peer
    ZOO_QUORUM_LEARNER_PASSWORD=peers  ZOO_QUORUM_SERVER_USERS=peer  ZOO_QUORUM_SERVER_PASSWORDS=peers  ZOO_CFG_jute_maxbuffer=4194304\n${STORES}`,
  "Confluent's": `ZOOKEEPER_SERVER_ID=2  ZOOKEEPER_SERVERS=a:2888:3888;b:2888:3888  ZOOKEEPER_GROUPS=1:2  ZOOKEEPER_WEIGHTS=1;2\n${CONFLUENT}`,
  "Strimzi's":
    "ZOO_IMAGE=strimzi  ZOOKEEPER_NODE_COUNT=3  ZOOKEEPER_CONFIGURATION=tickTime=2001  ZOOKEEPER_METRICS_ENABLED=true  STRIMZI_JAVA_SYSTEM_PROPERTIES=-Djute.maxbuffer=4194304",
  "an unknown ZOO_IMAGE": "ZOO_IMAGE=other",
  "ZOO_IMPORT_FROM without data": "ZOO_MY_ID=2  ZOO_IMPORT_FROM=2",
};
/** Strimzi's operator mounts certificates below /opt/kafka. Here they are below the working directory. */
const MOUNTS = `data:text/javascript,${encodeURIComponent(`import fs from "node:fs"; import { syncBuiltinESMExports } from "node:module";
for (const name of ["readFileSync", "readdirSync", "existsSync"]) { const real = fs[name]; fs[name] = (path, ...rest) => real(String(path).startsWith("/opt/kafka/") ? "." + path : path, ...rest); }
syncBuiltinESMExports();`)}`;

export async function image(context: Context, names: Names): Promise<void> {
  context.write("password", "of-a-file\n");
  context.write(
    "bin/hostname",
    "#!/bin/sh\necho kafka-zookeeper-1.kafka-zookeeper-nodes.its.svc.cluster.local\n",
    0o755,
  );
  for (const name of [
    "cluster-ca-certs/ca.crt",
    ...["key", "crt"].map((type) => `zookeeper-node-certs/kafka-zookeeper-1.${type}`),
  ])
    context.write(`opt/kafka/${name}`, `that of ${name}\n`);
  const main = join(context.root, "apps/container/dist/main.js");
  for (const [at, [container, variables]] of Object.entries(CONTAINERS).entries()) {
    const conf = `conf${at}`;
    const memory = `memory${at}`;
    const data = `data${at}`;
    context.mkdir(conf);
    // ROOKERY_DATA_DIR keeps it away from the image's own directories.
    const env = [
      `PATH=${context.path("bin")}:${process.env.PATH}`,
      `ROOKERY_DATA_DIR=${data}`,
      ...variables.trim().split(/\s*\n\s*|\s{2,}/),
    ];
    const { status, stderr } = await context
      .spawn(["env", "-i", ...env, process.execPath, "--import", MOUNTS, main, "any", conf, memory])
      .exit();
    const section = `image, ${container}`;
    names.add(section, `ends with ${status}`);
    if (status !== 0) continue;
    if (!stderr.includes("no effect")) names.add(section, "all its variables count");
    // The names of files other than zoo.cfg may change. Whether the log has a volume depends on the machine.
    for (const directory of [conf, memory, data].map((name) => context.path(name)).filter(existsSync)) {
      for (const file of readdirSync(directory)) {
        for (const [line] of readFileSync(join(directory, file), "utf8").matchAll(/^[^#\n].*/gm)) {
          if (!line.includes(memory) && !/^dataLogDir=\/(?!its)/.test(line))
            names.add(section, file === "myid" ? `myid is ${line}` : line);
        }
      }
    }
  }
  for (const [, instruction, values = ""] of readFileSync(join(context.root, "Dockerfile"), "utf8").matchAll(
    /^(USER|VOLUME|EXPOSE) (.*)$/gm,
  ))
    names.add("image", ...values.split(" ").map((value) => `${instruction} ${value}`));
}
