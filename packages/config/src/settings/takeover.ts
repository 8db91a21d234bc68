/** The takeover of a running ZooKeeper server. */
import * as z from "zod";
import { kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

const credentials = kind(z.string().regex(/^[^:\s]+:.+$/), "USER:PASSWORD", "user:password");
const command = kind(z.string().min(1), "a shell command", "command");

export const TAKEOVER = {
  "takeover.credentials": setting(credentials, {
    group: "Takeover",
    protection: "restricts",
    to: "program",
    fallback: "none",
    help: "Digest credentials that authenticate takeover commands, the same on all hosts. Required if the ensemble has ACLs, or TLS between servers.",
    secret: true,
    ours: true,
  }),
  "takeover.stopCommand": setting(command, {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "its process is killed",
    help: "Stops ZooKeeper on this host so that no supervisor starts it again.",
    ours: true,
  }),
  "takeover.startCommand": setting(command, {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "its recorded command line is run",
    help: "Starts ZooKeeper on this host for a rollback.",
    ours: true,
  }),
  "takeover.jvmFlags": setting(
    kind(z.string().regex(/^\s*-/), "flags of a JVM, such as -Djute.maxbuffer=4194304", "flags"),
    {
      group: "Takeover",
      protection: "none",
      to: "program",
      fallback: "none",
      help: "Flags that ZooKeeper gets on a rollback, in addition to those that it had. With takeover.startCommand: those that this command adds.",
      secret: true,
      ours: true,
    },
  ),
  "takeover.testLoad": setting(trueOrFalse(), {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "true",
    help: "Whether ZooKeeper must pass a test load of the data, with its recorded command line, before a rollback stops Rookery.",
    ours: true,
  }),
  "takeover.testLoadSidecar": setting(trueOrFalse(), {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "false",
    help: "Whether a sidecar container with ZooKeeper's image runs the test load. A rollback is aborted if it does not.",
    ours: true,
  }),
  "takeover.clientConfig": setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Takeover",
    protection: "restricts",
    to: "program",
    fallback: "CLIENT_JVMFLAGS",
    help: "The TLS and SASL settings of a client, as for zkCli. Rookery is ZooKeeper's client while it follows.",
    ours: true,
  }),
  "takeover.compareDigests": setting(trueOrFalse(), {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "true",
    help: "Whether the copy is compared with ZooKeeper's digest after each transaction.",
    ours: true,
  }),
  "takeover.adminPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "none",
    help: "The admin port while Rookery follows, since ZooKeeper still has its own. /metrics and the console show the replication lag.",
    ours: true,
  }),
  "takeover.wordPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Takeover",
    protection: "none",
    to: "program",
    fallback: "none",
    help: "A port that answers mntr and ruok while Rookery follows.",
    ours: true,
  }),
};
