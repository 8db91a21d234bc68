/** Messages of a takeover from ZooKeeper, and of its observer. */
import type { Topic } from "./topic.ts";

export const TAKEOVER: readonly Topic[] = [
  {
    heading: "During a takeover",
    intro:
      "`rookery takeover status` shows the state of each server, and each refusal names its remedy. [When something goes wrong](takeover.md#when-something-goes-wrong) lists the cases.",
    messages: [
      {
        text: "ZooKeeper's configuration is required: …",
        meaning: "The command needs `zoo.cfg`.",
        action: "Pass `--config`, or set `ROOKERY_CONFIG`.",
      },
      {
        text: "The command was interrupted. …",
        meaning: "The servers continue to carry out the command.",
        action: "Run the command again to follow its progress.",
      },
      {
        code: "TAKEOVER_BLOCKED",
        text: "the takeover is blocked",
        meaning: "`problem` has the cause. Rookery tries again by itself.",
        action: "If the line repeats, fix the cause in `problem`.",
      },
      {
        code: "TAKEOVER_PORT_UNAVAILABLE",
        text: "cannot bind port … (takeover.wordPort)",
        meaning: "Another program uses the port. The server continues without it.",
        action: "Free the port, or choose another.",
      },
      {
        code: "TAKEOVER_ZOOKEEPER_DOWN",
        text: "rolled back, but ZooKeeper is not running",
        meaning: "Rookery cannot start ZooKeeper.",
        action: "Start ZooKeeper on this host.",
      },
      {
        code: "TAKEOVER_ROLLBACK_FAILED",
        text: "cannot roll back to ZooKeeper",
        meaning:
          "`problem` has the cause: ZooKeeper cannot hold the data, ZooKeeper did not start, or the disk is full.",
        action:
          "Fix the cause. If Rookery serves, run `rookery takeover return` again. Otherwise stop Rookery, and run `rookery takeover return --here`.",
      },
      {
        code: "TAKEOVER_STRAY_ZOOKEEPER",
        text: "ZooKeeper is running at a member's address",
        meaning: "A server was left out, or was started from a copy of its volume.",
        action: "Run `rookery serve` beside that ZooKeeper server, or stop it.",
      },
    ],
  },
  {
    heading: "The observer of a takeover",
    intro: "These messages come from [`rookery takeover observe`](takeover.md#try-your-applications-first).",
    messages: [
      {
        text: "An observer needs the zoo.cfg of an ensemble, …",
        meaning: "The settings name no servers.",
        action:
          "Pass the `zoo.cfg` of an ensemble. To try the data of a standalone server, [import a copy](from-zookeeper.md#migrate-with-downtime).",
      },
      {
        text: "The observer needs a port for clients: …",
        meaning: "The observer never uses ZooKeeper's client port.",
        action: "Pass `--client-port`.",
      },
      {
        text: "Port … is configured for ZooKeeper. …",
        meaning: "ZooKeeper could not restart while the observer holds that port.",
        action: "Choose another port.",
      },
      {
        text: "The id … is that of ZooKeeper's server.…",
        meaning: "If the observer had a voter's id, a leader could keep leading without a quorum.",
        action: "Choose another `--myid`.",
      },
      {
        text: "The server at … rejects the observer: …",
        meaning: "TLS or authentication between servers has failed three times.",
        action: "Give the observer that server's settings and JVM flags.",
      },
      {
        code: "OBSERVER_NO_LEADER",
        text: "the observer cannot find ZooKeeper's leader",
        meaning: "`problem` has the last cause, and `called` lists the addresses that were tried.",
        action: "Check ZooKeeper and the firewall. After a takeover, stop the observer.",
      },
      {
        code: "OBSERVER_DISCONNECTED",
        text: "the observer lost its connection to ZooKeeper's leader",
        meaning: "There is an election, or `problem` has another cause. The observer rejoins by itself.",
        action: "No action is needed, unless the line repeats.",
      },
      {
        code: "OBSERVER_DIGEST_MISMATCH",
        text: "the observer's digest differs from that of ZooKeeper's leader",
        meaning: "A transaction had a different effect on the observer, or the leader's digest is wrong.",
        action:
          "Report a bug if ZooKeeper's `digest_mismatches_count` stays at 0. `takeover.compareDigests=false` turns the comparison off.",
      },
    ],
  },
];
