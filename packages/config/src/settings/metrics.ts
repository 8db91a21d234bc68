/** Settings for the Prometheus port, and for warnings of pauses and slow disks. */
import { DEFAULT_OPTIONS, TLS_DEFAULTS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { anyCase, hostName, kind, oneOf, trueOrFalse, wholeNumber } from "./kinds.ts";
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
      protection: "none",
      to: "program",
      fallback: "none: only the admin port has /metrics",
      help: "ZooKeeper's Prometheus provider opens a separate port for /metrics. Java classes are not loaded.",
    },
  ),
  "metricsProvider.httpHost": setting(hostName(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "0.0.0.0",
    help: "Bind address of the metrics port.",
  }),
  "metricsProvider.httpPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Metrics",
    protection: "none",
    to: "program",
    fallback: "7000",
    help: "HTTP port for /metrics, if metricsProvider.className enables it.",
  }),
  "metricsProvider.httpsPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: "HTTPS port for /metrics. Without httpPort, only HTTPS is served. If both are equal, one port serves both.",
  }),
  "metricsProvider.ssl.keyStore.location": setting(file(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: `File with the private key and the certificate for httpsPort. ${STORE_HELP}`,
  }),
  "metricsProvider.ssl.keyStore.password": setting(password(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: "Password of the store.",
    secret: true,
  }),
  "metricsProvider.ssl.trustStore.location": setting(file(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: `Trust store with the CA certificates for client authentication. ${STORE_HELP}`,
  }),
  "metricsProvider.ssl.trustStore.password": setting(password(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: "Password of the store.",
    secret: true,
  }),
  "metricsProvider.ssl.need.client.auth": setting(trueOrFalse(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "true",
    help: "Require a client certificate (mTLS).",
  }),
  "metricsProvider.ssl.want.client.auth": setting(trueOrFalse(), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "true",
    help: "Request an optional client certificate. An untrusted certificate is rejected.",
  }),
  "metricsProvider.ssl.enabledProtocols": setting(versions, {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: TLS_DEFAULTS.protocols.join(","),
    help: "Enabled TLS versions.",
  }),
  "metricsProvider.ssl.ciphersuites": setting(list("a comma-separated list of cipher suites", "suites"), {
    group: "Metrics",
    protection: "restricts",
    to: "program",
    fallback: "Node's",
    help: "Cipher suites, by their names in Java or in OpenSSL.",
  }),
  "metricsProvider.exportJvmInfo": setting(trueOrFalse(), {
    group: "Metrics",
    protection: "none",
    to: "program",
    fallback: "true",
    help: "Include process metrics in /metrics: CPU time and memory.",
  }),
  "metricsProvider.jmxNames": setting(anyCase(oneOf(["off", "lowercase", "original"])), {
    group: "Metrics",
    protection: "none",
    to: "program",
    fallback: "off",
    help:
      "Adds the names that the JMX exporter gives ZooKeeper's beans to /metrics: lowercase for zookeeper_quorumsize, as Strimzi's and " +
      "Confluent's dashboards read it, or original for zookeeper_QuorumSize.",
    ours: true,
  }),
  "metricsProvider.prometheusMetricsSummaryRotateIntervalSeconds": setting(wholeNumber("seconds", 1, 86_400), {
    group: "Metrics",
    protection: "none",
    to: "quantileIntervalMs",
    as: (seconds: number) => seconds * 1000,
    fallback: `${DEFAULT_OPTIONS.quantileIntervalMs / 1000}`,
    help: "Quantiles in /metrics cover the last one to two intervals of this length. Those in mntr cover the time since the last reset.",
  }),
  "fsync.warningthresholdms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    protection: "none",
    to: "slowFlushMs",
    fallback: `${DEFAULT_OPTIONS.slowFlushMs}`,
    help: "An fsync of the log that takes longer is logged as a warning, and counted.",
  }),
  "jvm.pause.monitor": setting(trueOrFalse(), {
    group: "Metrics",
    protection: "none",
    to: "pauseMonitor",
    fallback: `${DEFAULT_OPTIONS.pauseMonitor}`,
    help: "Count and log process pauses, such as GC pauses.",
  }),
  "jvm.pause.sleep.time.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    protection: "none",
    to: "pauseLookMs",
    fallback: `${DEFAULT_OPTIONS.pauseLookMs}`,
    help: "How often the server checks for a pause.",
  }),
  "jvm.pause.info-threshold.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    protection: "none",
    to: "pauseInfoMs",
    fallback: `${DEFAULT_OPTIONS.pauseInfoMs}`,
    help: "The shortest pause that is logged at level info.",
  }),
  "jvm.pause.warn-threshold.ms": setting(wholeNumber("ms", 1), {
    group: "Metrics",
    protection: "none",
    to: "pauseWarnMs",
    fallback: `${DEFAULT_OPTIONS.pauseWarnMs}`,
    help: "The shortest pause that causes a warning.",
  }),
};
