/** Holds a request back while its own connection is not ready for it. */

import type { Client } from "../../clients/client.ts";
import type { Connections } from "../../clients/connections.ts";
import type { Bounds } from "../../scheduling/bounds.ts";
import type { Gate, Verdict } from "../gate.ts";

export class ConnectionGate implements Gate {
  readonly waitList = undefined;
  readonly isPacing = true;

  constructor(
    private readonly bounds: Bounds,
    private readonly connections: Connections,
  ) {}

  check(client: Client): Verdict {
    // mutation: request-awaits-authentication
    if (client.state === "opening" || client.isAuthenticating) return "wait";
    if (client.outbox.isHeld) return "wait";
    // A write behind a long read could not be applied before the read is answered, and all later writes would wait with
    // it. Writes behind a quota's count would hold capacity that other clients need.
    if (client.waiting.isLong || client.waiting.isParked) return "wait";
    const { waitingMax, heldBytesMax } = this.bounds;
    if (client.waiting.length >= waitingMax || client.waiting.heldBytes > heldBytesMax) return "wait";
    return this.connections.isCongested(client) ? "wait" : "pass";
  }
}
