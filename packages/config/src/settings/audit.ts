/** The audit log: who changed what. */
import * as z from "zod";
import { anyCase, byteCount, kind, oneOf, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const AUDIT = {
  "audit.enable": setting(trueOrFalse(), {
    group: "Audit log",
    protection: "restricts",
    to: "program",
    fallback: "false",
    help: "Enable the audit log, which records who changed what in ZooKeeper's format.",
  }),
  "audit.impl.class": setting(
    kind(
      z.string().regex(/^org\.apache\.zookeeper\.audit\.(Slf4j|Log4j)AuditLogger$/),
      "org.apache.zookeeper.audit.Slf4jAuditLogger: Java classes are not loaded, and this is the one that is built in",
      "class",
    ),
    {
      group: "Audit log",
      protection: "none",
      to: "program",
      fallback: "org.apache.zookeeper.audit.Slf4jAuditLogger",
      help: "The audit logger. ZooKeeper's default is built in.",
    },
  ),
  "audit.file": setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Audit log",
    protection: "restricts",
    to: "program",
    fallback: "standard error",
    help: "Path of the audit log. Its directory is created if missing.",
    ours: true,
  }),
  "audit.format": setting(anyCase(oneOf(["text", "json"])), {
    group: "Audit log",
    protection: "none",
    to: "program",
    fallback: "text",
    help: "text is ZooKeeper's format of tab-separated key=value pairs; json is one object per line.",
    ours: true,
  }),
  "audit.fileBytesMax": setting(byteCount(), {
    group: "Audit log",
    protection: "none",
    to: "program",
    fallback: "10m",
    help: "File size at which the audit log is rotated.",
    ours: true,
  }),
  "audit.filesKept": setting(wholeNumber("files", 0, 1000), {
    group: "Audit log",
    protection: "none",
    to: "program",
    fallback: "10",
    help: "Number of rotated files to retain, such as audit.log.1. 0: none.",
    ours: true,
  }),
};
