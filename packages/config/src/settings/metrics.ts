/** Metrics for Prometheus on a port of their own, and what is said of pauses and slow disks. */
import { DEFAULT_OPTIONS, TLS_DEFAULTS } from "@rookery/server";
import * as z from "zod";
import { hostName, kind, oneOf, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";
import { file, list, password, STORE_HELP, versions } from "./tls.ts";

const PROVIDER = /^org\.apache\.zookeeper\.metrics\.(prometheus\.Prometheus|impl\.(Default|Null))MetricsProvider$/;

export const METRICS = {
  "metricsProvider.className": setting(
    kind(
      z
        .string()
        .regex(PROVIDER)
        .transform((name) => name.includes("Prometheus")),
      "one of ZooKeeper's: org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider, or …metrics.impl.DefaultMetricsProvider",
      "class",
    ),
    {
      group: "Metrics",
      to: "program",
      fallback: "none: only the admin port has /metrics",
      help: "The name of ZooKeeper's Prometheus provider opens a port for /metrics alone. Java classes are not loaded.",
    },
  ),
  "metricsProvider.httpHost": setting(hostName(), {
    group: "Metrics",
    to: "program",
    fallback: "0.0.0.0",
    help: "Address that the port for /metrics listens on.",
  }),
  "metricsProvider.httpPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Metrics",
    to: "program",
    fallback: "7000",
    help: "The port for /metrics, if metricsProvider.className asks for one.",
  }),
  "metricsProvider.httpsPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Metrics",
    to: "program",
    fallback: "none",
    help: "The same over HTTPS. Without httpPort beside it there is no other; one number for both makes one port for both.",
  }),
  "metricsProvider.ssl.keyStore.location": setting(file(), {
    group: "Metrics",
    to: "program",
    fallback: "none",
    help: `File with the private key and the certificate for httpsPort. ${STORE_HELP}`,
  }),
  "metricsProvider.ssl.keyStore.password": setting(password(), {
    group: "Metrics",
    to: "program",
    fallback: "none",
    help: "Its password.",
    secret: true,
  }),
  "metricsProvider.ssl.trustStore.location": setting(file(), {
    group: "Metrics",
    to: "program",
    fallback: "none",
    help: `File with the authorities whose certificates callers may show. ${STORE_HELP}`,
  }),
  "metricsProvider.ssl.trustStore.password": setting(password(), {
    group: "Metrics",
    to: "program",
    fallback: "none",
    help: "Its password.",
    secret: true,
  }),
  "metricsProvider.ssl.need.client.auth": setting(trueOrFalse(), {
    group: "Metrics",
    to: "program",
    fallback: "true",
    help: "Whether callers must show a certificate.",
  }),
  "metricsProvider.ssl.want.client.auth": setting(trueOrFalse(), {
    group: "Metrics",
    to: "program",
    fallback: "true",
    help: "Whether callers are asked for an optional certificate. One that is shown and not trusted is refused.",
  }),
  "metricsProvider.ssl.enabledProtocols": setting(versions, {
    group: "Metrics",
    to: "program",
    fallback: TLS_DEFAULTS.protocols.join(","),
    help: "Versions of TLS that are spoken.",
  }),
  "metricsProvider.ssl.ciphersuites": setting(list("a comma-separated list of cipher suites", "suites"), {
    group: "Metrics",
    to: "program",
    fallback: "Node's",
    help: "Cipher suites, by their names in Java or in OpenSSL.",
  }),
  "metricsProvider.exportJvmInfo": setting(trueOrFalse(), {
    group: "Metrics",
    to: "program",
    fallback: "true",
    help: "Whether /metrics tells of the process, too: CPU time, memory.",
  }),
  "metricsProvider.jmxNames": setting(oneOf(["off", "lowercase", "original"]), {
    group: "Metrics",
    to: "program",
    fallback: "off",
    help:
      "Adds the names that the JMX exporter gives ZooKeeper's beans to /metrics: lowercase for zookeeper_quorumsize, as Strimzi's and " +
      "Confluent's dashboards read it, or original for zookeeper_QuorumSize.",
    ours: true,
  }),
  "metricsProvider.prometheusMetricsSummaryRotateIntervalSeconds": setting(wholeNumber("seconds", 1, 86_400), {
    group: "Metrics",
    to: "quantileIntervalMs",
    as: (seconds: number) => seconds * 1000,
    fallback: `${DEFAULT_OPTIONS.quantileIntervalMs / 1000}`,
    help: "Quantiles in /metrics are of the last one to two intervals of this length. Those in mntr are of all since the last reset.",
  }),
  "fsync.warningthresholdms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    to: "slowFlushMs",
    fallback: `${DEFAULT_OPTIONS.slowFlushMs}`,
    help: "A flush of the log that takes longer is warned of and counted.",
  }),
  "jvm.pause.monitor": setting(trueOrFalse(), {
    group: "Metrics",
    to: "pauseMonitor",
    fallback: `${DEFAULT_OPTIONS.pauseMonitor}`,
    help: "Whether pauses of the process are counted and logged.",
  }),
  "jvm.pause.sleep.time.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    to: "pauseLookMs",
    fallback: `${DEFAULT_OPTIONS.pauseLookMs}`,
    help: "How often the server checks for a pause.",
  }),
  "jvm.pause.info-threshold.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    to: "pauseInfoMs",
    fallback: `${DEFAULT_OPTIONS.pauseInfoMs}`,
    help: "The shortest pause that is logged at level info.",
  }),
  "jvm.pause.warn-threshold.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    to: "pauseWarnMs",
    fallback: `${DEFAULT_OPTIONS.pauseWarnMs}`,
    help: "The shortest pause that causes a warning.",
  }),
};
