/**
 * Resolves other members' host names. With a dead name server each lookup takes seconds (five, by resolv.conf(5)), so a
 * slow lookup falls back to the address at which the member was last reached. DNS may also return the old address of a
 * member that has moved, for half a minute. So the address from which the member has connected since is tried first.
 */
import { type LookupAddress, lookup as lookUp } from "node:dns";
import { isIPv6, type LookupFunction } from "node:net";
import type { Logger } from "../logger.ts";
import type { Runtime } from "../runtime-interfaces.ts";

/** All addresses of a name, as `dns.lookup` finds them. With an error, Node passes no list. */
export type FindAddresses = (
  name: string,
  found: (error: NodeJS.ErrnoException | null, addresses?: readonly LookupAddress[]) => void,
) => void;

/** How long a look-up may take, in milliseconds, before the last good address is used instead. */
const LOOKUP_TIMEOUT_MS = 300;
/**
 * The duration above which a lookup is logged as slow, and the interval between warnings about one name, in
 * milliseconds.
 */
const SLOW_MS = 1000;
const REPEAT_MS = 60_000;

export class Names {
  private readonly runtime: Runtime;
  private readonly logger: Logger;
  private readonly find: FindAddresses;
  private readonly lastGoodAddresses = new Map<string, LookupAddress>();
  private readonly callers = new Map<string, LookupAddress>();
  /** The callbacks that wait for a look-up under way, by name. */
  private readonly waiting = new Map<string, ((error: Error | null, addresses: readonly LookupAddress[]) => void)[]>();
  private readonly warnedMs = new Map<string, number>();

  constructor(runtime: Runtime, logger: Logger, find: FindAddresses = findAddresses) {
    this.runtime = runtime;
    this.logger = logger;
    this.find = find;
  }

  /** Notes the address at which a member was reached. */
  reached(name: string, address: string): void {
    this.lastGoodAddresses.set(name, lookedUp(address));
    if (!this.isLearned(name, address)) this.callers.delete(name);
  }

  /** Records the address from which a member has connected. Returns whether it has changed. */
  calledFrom(name: string, address: string): boolean {
    const hasChanged = !this.isLearned(name, address);
    this.callers.set(name, lookedUp(address));
    return hasChanged;
  }

  /** Whether this is the address from which the member has connected. */
  isLearned(name: string, address: string): boolean {
    return this.callers.get(name)?.address === address;
  }

  /** Forgets an address at which another server was found. */
  forget(name: string, address: string): void {
    for (const known of [this.lastGoodAddresses, this.callers]) {
      if (known.get(name)?.address === address) known.delete(name);
    }
  }

  /** Takes the place of the system's look-up in `net.connect`. */
  readonly lookup: LookupFunction = (name, options, callback) => {
    let answered = false;
    const caller = this.callers.get(name);
    const answer = (error: Error | null, found: readonly LookupAddress[]) => {
      if (answered) return;
      answered = true;
      const addresses =
        caller === undefined ? found : [caller, ...found.filter(({ address }) => address !== caller.address)];
      const [first] = addresses;
      if (first === undefined) callback(error ?? new Error(`${name} has no address`), "", 0);
      else if (options.all === true) callback(null, addresses as LookupAddress[]);
      else callback(null, first.address, first.family);
    };
    const lastGoodAddresses = this.lastGoodAddresses.get(name) ?? caller;
    const timer = lastGoodAddresses && this.runtime.after(LOOKUP_TIMEOUT_MS, () => answer(null, [lastGoodAddresses]));
    this.resolve(name, (error, addresses) => {
      timer?.stop();
      if (error !== null && lastGoodAddresses !== undefined) answer(null, [lastGoodAddresses]);
      else answer(error, addresses);
    });
  };

  /**
   * Only one look-up per name is under way, and all callers share it. Each look-up takes a thread from the pool that
   * also writes to the disk.
   */
  private resolve(name: string, done: (error: Error | null, addresses: readonly LookupAddress[]) => void): void {
    // mutation: shared-lookup
    const others = this.waiting.get(name);
    if (others !== undefined) {
      others.push(done);
      return;
    }
    const all = [done];
    this.waiting.set(name, all);
    const slow = this.runtime.after(SLOW_MS, () => this.warn(name));
    this.find(name, (error, addresses = []) => {
      slow.stop();
      this.waiting.delete(name);
      for (const each of all) each(error, addresses);
    });
  }

  private warn(name: string): void {
    const nowMs = this.runtime.monotonicMs();
    if (nowMs - (this.warnedMs.get(name) ?? Number.NEGATIVE_INFINITY) < REPEAT_MS) return;
    this.warnedMs.set(name, nowMs);
    this.logger.warn(
      { code: "SLOW_DNS", name },
      `resolving a peer's host name takes more than ${SLOW_MS} ms; check resolv.conf, or use IP addresses`,
    );
  }
}

function lookedUp(address: string): LookupAddress {
  return { address, family: isIPv6(address) ? 6 : 4 };
}

function findAddresses(name: string, found: Parameters<FindAddresses>[1]): void {
  lookUp(name, { all: true }, found);
}
