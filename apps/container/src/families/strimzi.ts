/** What Strimzi's operator gives a pod of ZooKeeper: its name, the number of servers, and certificates as PEM files. */
import { type Container, type Line, linesOf, type Plan, Refusal, split } from "../container.ts";

const AUTHORITIES = "/opt/kafka/cluster-ca-certs";
const COUNT_FILE = "/opt/kafka/custom-config/zookeeper.node-count";

export function strimzi({ variables, fullHostname, read, list, memory }: Container): Plan {
  const host = fullHostname();
  const [, set, ordinal, domain] = /^([^.]+)-(\d+)\.([^.]+\.[^.]+\.svc)(?:\.|$)/.exec(host) ?? [];
  if (set === undefined) throw new Refusal(`the host name must be NAME-N.SERVICE.NAMESPACE.svc, but is ${host}`);
  const count = (variables.get("ZOOKEEPER_NODE_COUNT") ?? read(COUNT_FILE)).trim();
  if (!/^[1-9]\d{0,2}$/.test(count))
    throw new Refusal(`ZOOKEEPER_NODE_COUNT or ${COUNT_FILE} must have the number of servers, from 1 to 999`);
  const given = split(variables.get("ZOOKEEPER_CONFIGURATION"), /\n/).filter((line) => !/^[#!]/.test(line));
  const lines: Line[] = [
    ["dataDir", "/var/lib/zookeeper/data"],
    ["secureClientPort", "2181"],
    ["secureClientPortAddress", "0.0.0.0"],
    ["sslQuorum", "true"],
    ...["ssl", "ssl.quorum"].flatMap((key): Line[] => [
      [`${key}.keyStore.location`, `${memory}/own.pem`],
      [`${key}.trustStore.location`, `${memory}/authorities.pem`],
    ]),
    // The operator calls reconfig, and authenticates only by its certificate.
    ["reconfigEnabled", "true"],
    ["skipACL", "yes"],
    ["standaloneEnabled", "false"],
    ["quorumListenOnAllIPs", "true"],
    ["4lw.commands.whitelist", "*"],
    ...linesOf("ZOOKEEPER_CONFIGURATION", given),
  ];
  for (let n = 0; n < Number(count); n++)
    lines.push([`server.${n + 1}`, `${set}-${n}.${domain}:2888:3888:participant;127.0.0.1:12181`]);
  if (variables.get("ZOOKEEPER_METRICS_ENABLED") === "true") {
    lines.push(
      ["metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"],
      ["metricsProvider.httpPort", "9404"],
      ["metricsProvider.jmxNames", "lowercase"],
    );
  }
  const own = `/opt/kafka/zookeeper-node-certs/${set}-${ordinal}`;
  const authorities = list(AUTHORITIES).filter((name) => name.endsWith(".crt"));
  const files = {
    "own.pem": `${read(`${own}.key`)}\n${read(`${own}.crt`)}`,
    "authorities.pem": authorities.map((name) => read(`${AUTHORITIES}/${name}`)).join("\n"),
  };
  const flags = variables.get("STRIMZI_JAVA_SYSTEM_PROPERTIES") ?? "";
  return { lines, myid: `${Number(ordinal) + 1}`, keepsFile: false, followsMembers: true, files, flags };
}
