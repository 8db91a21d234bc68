/** The takeover of a running ZooKeeper server. */
import * as z from "zod";
import { kind, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

const command = kind(z.string().min(1), "a command for a shell", "command");

export const TAKEOVER = {
  "takeover.login": setting(kind(z.string().regex(/^[^:\s]+:.+$/), "USER:PASSWORD", "user:password"), {
    group: "Takeover",
    to: "program",
    fallback: "none",
    help: "Who may give orders. It is the same on all hosts. An ensemble with ACLs or with TLS between servers needs it.",
    secret: true,
    ours: true,
  }),
  "takeover.stopCommand": setting(command, {
    group: "Takeover",
    to: "program",
    fallback: "its process is killed",
    help: "Stops ZooKeeper on this host so that no supervisor starts it again.",
    ours: true,
  }),
  "takeover.startCommand": setting(command, {
    group: "Takeover",
    to: "program",
    fallback: "its process is started as it was found",
    help: "Starts ZooKeeper on this host when its vote goes back.",
    ours: true,
  }),
  "takeover.jvmFlags": setting(
    kind(z.string().regex(/^\s*-/), "flags of a JVM, such as -Djute.maxbuffer=4194304", "flags"),
    {
      group: "Takeover",
      to: "program",
      fallback: "none",
      help: "Flags that ZooKeeper gets on a rollback, in addition to those that it had. With takeover.startCommand: those that this command adds.",
      secret: true,
      ours: true,
    },
  ),
  "takeover.trialLoad": setting(trueOrFalse(), {
    group: "Takeover",
    to: "program",
    fallback: "true",
    help: "Whether ZooKeeper must load the data in a trial, with its recorded command line, before a rollback stops Rookery.",
    ours: true,
  }),
  "takeover.clientConfig": setting(kind(z.string().min(1), "the path of a file", "file"), {
    group: "Takeover",
    to: "program",
    fallback: "CLIENT_JVMFLAGS",
    help: "The TLS and SASL settings of a client, as for zkCli. Rookery is ZooKeeper's client while it follows.",
    ours: true,
  }),
  "takeover.compareDigests": setting(trueOrFalse(), {
    group: "Takeover",
    to: "program",
    fallback: "true",
    help: "Whether the copy must have ZooKeeper's digest behind each transaction.",
    ours: true,
  }),
  "takeover.adminPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Takeover",
    to: "program",
    fallback: "none",
    help: "The admin port while Rookery follows, since ZooKeeper still has its own. /metrics and the console show the distance.",
    ours: true,
  }),
  "takeover.wordPort": setting(wholeNumber("port", 0, 65_535), {
    group: "Takeover",
    to: "program",
    fallback: "none",
    help: "A port that answers mntr and ruok while Rookery follows.",
    ours: true,
  }),
};
