/** Which clients the pump must visit. Whatever held a client back wakes it here, and the pump decides what follows. */
import { Fifo } from "@rookery/protocol/internal";

/** What this file needs of a client. */
export interface Waiter {
  isReady: boolean;
  readonly state: string;
  readonly inbox: { readonly beginsWithSmallWrite: boolean };
}

/** The flags whose sum is the number of a queue. */
const QUIET = 1;
const WRITING = 2;
const QUEUES = 4;

export class Wakeups {
  /** Schedules the pump. */
  onReady: () => void = () => {};
  size = 0;
  /**
   * In the order in which they were woken. The queues take turns. So a small write waits for no herd of readers, and a
   * client that had been idle waits for no flood.
   */
  private readonly queues = Array.from({ length: QUEUES }, () => new Fifo<Waiter>());
  private lastQueue = 0;

  /** @param isQuiet - The client had been idle. */
  wake(client: Waiter, isQuiet = false): void {
    if (client.isReady || client.state === "closed") return;
    client.isReady = true;
    this.size++;
    // mutation: quiet-clients-first
    const quiet = isQuiet ? QUIET : 0;
    // mutation: small-writes-first
    const writing = client.inbox.beginsWithSmallWrite ? WRITING : 0;
    this.queues[quiet + writing]?.push(client);
    this.onReady();
  }

  /** Must not be called while the size is 0. */
  next(): Waiter {
    let client: Waiter | undefined;
    while (client === undefined) {
      this.lastQueue = (this.lastQueue + 1) % QUEUES;
      client = this.queues[this.lastQueue]?.shift();
    }
    client.isReady = false;
    this.size--;
    return client;
  }
}

/** The clients that wait for one shared resource. A client that is woken in vain keeps its place. */
export class WaitList {
  /** All were woken, and none has had to wait again since. */
  isAwake = true;
  private readonly clients = new Set<Waiter>();

  constructor(private readonly wakeups: Wakeups) {}

  get size(): number {
    return this.clients.size;
  }

  add(client: Waiter): void {
    this.clients.add(client);
    this.isAwake = false;
  }

  delete(client: Waiter): void {
    this.clients.delete(client);
  }

  wakeAll(): void {
    if (this.isAwake) return;
    this.isAwake = true;
    for (const client of this.clients) this.wakeups.wake(client);
  }
}
