/** Starts the clients of tier 2, connects them to servers, and passes what they observe to the checkers. */
import { Violation } from "../violation.ts";
import { describeOperation } from "./checker.ts";
import { type Observer, type Operation, SimulatedClient } from "./client.ts";
import { hex } from "./model.ts";
import type { OverloadHost } from "./overload.ts";
import { SYNC_LIMIT } from "./settings.ts";
import { zxidText } from "./transcript.ts";
import { Wire } from "./wire.ts";
import type { WorldView } from "./world-view.ts";

/** The number under which the watcher's connection is kept. Clients count from 1. */
const WATCHER = 0;

export class Workload {
  private readonly observer: Observer;

  constructor(private readonly world: WorldView) {
    this.observer = this.makeObserver();
  }

  addClient(
    number: number,
    pipeline: number,
    thinkUs: number,
    reads = this.world.plan.isIdle === true || number % 4 === 2,
  ): SimulatedClient {
    const { seed, sessionTicks, tickMs, valueBytes = 0, repeatsXids } = this.world.plan;
    const { firstSessionTicks = sessionTicks, hasLocalSessions: upgrades = false } = this.world.plan;
    const timeouts = { timeoutMs: sessionTicks * tickMs, firstTimeoutMs: firstSessionTicks * tickMs };
    const repeatsXid = repeatsXids === true && number % 2 === 1;
    const plan = { seed, number, pipeline, thinkUs, ...timeouts, upgrades, reads, repeatsXid, valueBytes };
    const client = new SimulatedClient(plan, this.observer);
    this.world.clients.push(client);
    client.start();
    return client;
  }

  addIdleReader(): SimulatedClient {
    // It sends no requests by itself, so it need not wake up.
    return this.addClient(this.world.clients.length + 1, 2, 10_000_000, true);
  }

  overloadHost(): OverloadHost {
    const { world } = this;
    return {
      get now() {
        return world.now;
      },
      model: world.checker.model,
      clients: world.clients,
      after: (us, call) => world.after(us, call),
      addClient: () => this.addClient(world.clients.length + 1, 2, 20_000, false),
      open: (end) => {
        const process = world.chance.one(world.processes);
        const wire = new Wire(world, process, 0, ++world.wireIds, 300, world.plan.seed, end);
        world.wires.set(WATCHER, { wire, process });
        return wire;
      },
    };
  }

  private makeObserver(): Observer {
    const { world } = this;
    return {
      get now() {
        return world.now;
      },
      after: (us, call) => world.after(us, call),
      say: (text) => world.say(0, text),
      floor: () => world.checker.floor,
      open: (client) => {
        const process = world.fleet?.serverFor(client) ?? world.chance.one(world.processes);
        const end = {
          onFrame: (frame: Buffer) => client.onFrame(frame),
          onClosed: () => {
            if (world.wires.get(client.number)?.wire === wire) client.onClosed();
          },
        };
        const meanUs = world.quiet ? 200 : 500;
        const link = world.fleet?.linkOf(process);
        const wire: Wire = new Wire(world, process, client.number, ++world.wireIds, meanUs, world.plan.seed, end, link);
        world.wires.set(client.number, { wire, process });
        world.say(0, () => `client ${client.number} connects to ${process.sid} with ${hex(client.session)}`);
        return wire;
      },
      onSession: (client, id, timeoutMs, isNew, sentUs) => {
        world.say(0, () => `client ${client.number} has session ${hex(id)}${isNew ? ", a new one" : ""}`);
        world.checker.onSession(client, id, timeoutMs, isNew, sentUs);
      },
      onExpired: (client) => {
        world.say(0, () => `client ${client.number} hears that ${hex(client.session)} is gone`);
        world.checker.onExpired(client);
      },
      onInvoked: (operation) => {
        world.say(0, () => `${describeOperation(operation)} ...`);
        world.checker.onInvoked(operation);
      },
      onReturned: (client, operation) => {
        world.say(0, () => `${describeOperation(operation)} = ${operation.code} at ${zxidText(operation)}`);
        world.hash.add(operation.client, operation.xid, operation.zxid, operation.code);
        world.checker.onReturned(client, operation);
        world.order.onReturned(operation);
        this.checkAge(client, operation);
      },
      onTouched: (session, sentUs) => world.checker.onTouched(session, sentUs),
      onZxid: (client, zxid, showsData) => world.checker.onZxid(client, zxid, showsData),
      onEvent: (client, type, path, zxid) => world.checker.onEvent(client, type, path, zxid),
      onLost: (client) => {
        world.fleet?.onLost(client);
        const { wire, process } = world.wires.get(client.number) ?? {};
        if (world.plan.keepsClients === true && !world.quiet && wire?.isMemberRunning === true)
          throw new Violation("kept", `client ${client.number} lost its connection to ${process?.sid}, which runs`);
      },
      onDisconnected: (client) => {
        world.say(0, () => `client ${client.number} is disconnected`);
        world.checker.onDisconnected(client);
      },
    };
  }

  /**
   * Timeliness: a client must not read older data than a follower may have. The bound is syncLimit, plus the time that
   * it takes to notice a silent leader.
   */
  private checkAge(client: SimulatedClient, operation: Operation): void {
    const { world } = this;
    const { tickMs, electionMs } = world.plan;
    const process = world.wires.get(client.number)?.process;
    const boundUs = 1000 * (SYNC_LIMIT * tickMs + 2 * electionMs + 1000);
    // A process that was paused answers the queued requests first, and only then learns that it is behind.
    if (process === undefined || process.pausedUntil + boundUs > operation.invokedUs) return;
    const ageUs = world.checker.ageOf(operation);
    if (ageUs > boundUs)
      throw new Violation(
        "timeliness",
        `${process.sid} shows client ${client.number} what was ${Math.floor(ageUs / 1000)} ms old`,
      );
  }
}
