/**
 * Decides whose work is done next. It has no clock and does no work itself. Items belong to flows, such as the requests
 * of one session.
 *
 * - **Order**: the items of a flow are served in the order in which they were pushed.
 * - **Fairness**: flows with a backlog get equal shares of cost, by weighted fair queueing. An item is placed by its
 *   estimated cost, and its flow is charged the real cost afterwards. So a cheap item of a quiet flow goes before the
 *   expensive items of busy ones.
 * - **Reserve**: reserved items get half of the capacity if they need it, however many flows there are.
 * - **Windows**: served work may still occupy a pipeline, which is first in, first out. The windows bound how much of
 *   it can be ahead of a newcomer. Reserved items ignore them. So does an item of cost 1 whose flow has nothing in the
 *   pipeline: waiting would gain nothing.
 */
import { Fifo } from "@rookery/protocol/internal";

export interface Scheduled {
  /** The estimated cost, at least 1. */
  readonly cost: number;
}

/** How much cost the pipeline may hold of one flow, and of all. The first unit of each item is not counted. */
export interface Windows {
  readonly flowMax: number;
  readonly allMax: number;
}

/**
 * A flow keeps its place for so much cost. Consecutive cheap items share their messages and their writes to a socket.
 */
export const QUANTUM = 32;

const NO_WINDOWS: Windows = { flowMax: Number.POSITIVE_INFINITY, allMax: Number.POSITIVE_INFINITY };

/** Exists while it has items or occupies the pipeline. */
class Flow<Item> {
  readonly items = new Fifo<Item>();
  /** The virtual time up to which the flow has been served. */
  start = 0;
  /** Its place in the heap: by virtual finish time, then by `order`. */
  tag = 0;
  order = 0;
  /** It is in the heap, or its item is being served. */
  isActive = false;
  occupied = 0;
  /** Its first item, while that waits for `unpark`. */
  parked: Item | undefined = undefined;

  constructor(readonly key: number) {}
}

export class Scheduler<Item extends Scheduled> {
  private readonly flows = new Map<number, Flow<Item>>();
  /** A binary min-heap. Flows that have become empty or have filled their window leave it when they reach the top. */
  private readonly heap: Flow<Item>[] = [];
  private readonly reserved = new Fifo<Item>();
  /** The cost of reserved items minus that of the others, since reserved items last began to wait. */
  private reservedLead = 0;
  private readonly pipeline = new Fifo<{ readonly flow: Flow<Item>; readonly cost: number; readonly index: number }>();
  private occupied = 0;
  /** The service that a flow with a constant backlog has had. A new flow starts there, so idleness earns no credit. */
  private virtualTime = 0;
  private orders = 0;
  /** The item between {@link begin} and {@link finish}, and its flow unless it is reserved. */
  private current: Item | undefined;
  private currentFlow: Flow<Item> | undefined;

  constructor(private readonly windows: Windows = NO_WINDOWS) {}

  /** How many flows are remembered. */
  get flowCount(): number {
    return this.flows.size;
  }

  /**
   * Whether an item of this flow would be served next. The caller may then serve it without {@link push}, and calls
   * {@link occupy}.
   */
  admits(key: number): boolean {
    if (this.peek() !== undefined || this.occupied >= this.windows.allMax) return false;
    const flow = this.flows.size === 0 ? undefined : this.flows.get(key);
    // mutation: parked-flow-keeps-order
    return flow === undefined || (flow.occupied < this.windows.flowMax && flow.parked === undefined);
  }

  push(key: number, item: Item): void {
    const flow = this.flowOf(key);
    flow.items.push(item);
    this.activate(flow);
  }

  pushReserved(item: Item): void {
    if (this.reserved.length === 0) this.reservedLead = Math.max(0, this.reservedLead);
    this.reserved.push(item);
  }

  /** The item that is being served, or else the next one. Undefined if there is none, or if all wait for a window. */
  peek(): Item | undefined {
    // mutation: finish-forwarded-batch
    return this.current ?? (this.nextFlow()?.items ?? this.reserved).peek();
  }

  /** Up to `count` items that are served soon, in roughly that order. */
  upcoming(count: number): Item[] {
    const flows = this.heap.slice(0, count);
    const items: Item[] = [];
    for (let at = 0, before = -1; items.length > before && items.length < count; at++) {
      before = items.length;
      for (const flow of flows) {
        if (at < flow.items.length) items.push(flow.items.at(at) as Item);
      }
    }
    return items.slice(0, count);
  }

  /** Begins to serve the item of {@link peek}. It stays the first until {@link finish}. */
  begin(): void {
    if (this.current !== undefined) return;
    const flow = this.nextFlow();
    if (flow !== undefined) this.pop();
    this.currentFlow = flow;
    this.current = (flow?.items ?? this.reserved).shift();
  }

  /** @param index - The item occupies the pipeline until {@link release} is called with this index or a later one. */
  finish(cost: number, index = 0): void {
    const { current, currentFlow: flow, heap } = this;
    if (current === undefined) return;
    this.current = undefined;
    this.currentFlow = undefined;
    if (flow === undefined) {
      this.reservedLead = heap.length === 0 ? 0 : this.reservedLead + cost;
      return;
    }
    this.reservedLead = this.reserved.length === 0 ? 0 : this.reservedLead - cost;
    const shared = this.virtualTime + current.cost / (heap.length + 1);
    this.virtualTime = Math.max(this.virtualTime, flow.start, Math.min(shared, flow.start + current.cost));
    // mutation: charge-flow
    flow.start += cost;
    if (index > 0) this.occupy(flow.key, cost, index);
    const next = flow.items.peek();
    if (next === undefined) {
      this.deactivate(flow);
      return;
    }
    if (flow.start + next.cost - flow.tag >= QUANTUM) this.assignTag(flow, next);
    this.insert(flow);
  }

  /**
   * Puts the item that is being served back, first in its flow. The flow is passed over until the item is removed, or
   * the function that is returned is called. A reserved item cannot be parked.
   */
  park(): () => void {
    const { current, currentFlow: flow } = this;
    if (current === undefined || flow === undefined) throw new Error("no item of a flow is being served");
    this.current = undefined;
    this.currentFlow = undefined;
    flow.items.unshift(current);
    flow.parked = current;
    flow.isActive = false;
    return () => {
      if (flow.parked === current) this.unpark(flow);
    };
  }

  private unpark(flow: Flow<Item>): void {
    flow.parked = undefined;
    if (flow.items.length > 0) this.activate(flow);
    else this.deactivate(flow);
  }

  /** Notes work in the pipeline. Indexes must ascend. */
  occupy(key: number, fullCost: number, index: number): void {
    const cost = fullCost - 1;
    if (cost <= 0) return;
    const flow = this.flowOf(key);
    flow.occupied += cost;
    this.occupied += cost;
    this.pipeline.push({ flow, cost, index });
  }

  /** Everything up to this index has left the pipeline. */
  release(index: number): void {
    const { pipeline } = this;
    for (let next = pipeline.peek(); next !== undefined && next.index <= index; next = pipeline.peek()) {
      pipeline.shift();
      const { flow, cost } = next;
      flow.occupied -= cost;
      this.occupied -= cost;
      if (flow.items.length > 0) this.activate(flow);
      else if (!flow.isActive) this.deactivate(flow);
    }
  }

  /**
   * Removes items and returns them, each flow's in order. That includes an item that is being served.
   * @param key - Searches only this flow. Without it, all flows and the reserved items are searched.
   */
  remove(isRemoved: (item: Item) => boolean, key?: number): Item[] {
    const removed: Item[] = [];
    const { current, currentFlow } = this;
    if (current !== undefined && (key === undefined || key === currentFlow?.key) && isRemoved(current)) {
      removed.push(current);
      this.finish(current.cost);
    }
    const sift = (items: Fifo<Item>) => {
      for (const item of items.drain()) (isRemoved(item) ? removed : items).push(item);
    };
    for (const flow of key === undefined ? [...this.flows.values()] : [this.flows.get(key)]) {
      if (flow === undefined) continue;
      sift(flow.items);
      if (flow.parked !== undefined && flow.parked !== flow.items.peek()) this.unpark(flow);
    }
    if (key === undefined) sift(this.reserved);
    return removed;
  }

  /** The flow whose turn it is. Undefined if it is the turn of the reserved items, or nobody's. */
  private nextFlow(): Flow<Item> | undefined {
    const { heap, windows } = this;
    if (heap.length === 0) return undefined;
    // mutation: reserved-share
    if (this.reserved.length > 0 && this.reservedLead <= 0) return undefined;
    while (heap.length > 0) {
      const flow = heap[0] as Flow<Item>;
      const next = flow.items.peek();
      if (next !== undefined && flow.occupied < windows.flowMax)
        return this.occupied < windows.allMax || (next.cost === 1 && flow.occupied === 0) ? flow : undefined;
      this.pop();
      this.deactivate(flow);
    }
    return undefined;
  }

  private flowOf(key: number): Flow<Item> {
    let flow = this.flows.get(key);
    if (flow === undefined) {
      flow = new Flow(key);
      this.flows.set(key, flow);
    }
    return flow;
  }

  private activate(flow: Flow<Item>): void {
    if (flow.isActive || flow.parked !== undefined || flow.occupied >= this.windows.flowMax) return;
    flow.isActive = true;
    flow.start = Math.max(flow.start, this.virtualTime);
    this.assignTag(flow, flow.items.peek() as Item);
    this.insert(flow);
  }

  private deactivate(flow: Flow<Item>): void {
    flow.isActive = false;
    if (flow.items.length === 0 && flow.occupied === 0) this.flows.delete(flow.key);
  }

  private assignTag(flow: Flow<Item>, next: Item): void {
    flow.tag = flow.start + next.cost;
    flow.order = this.orders++;
  }

  private insert(flow: Flow<Item>): void {
    const { heap } = this;
    let at = heap.length;
    while (at > 0) {
      const above = (at - 1) >> 1;
      const parent = heap[above] as Flow<Item>;
      if (!isBefore(flow, parent)) break;
      heap[at] = parent;
      at = above;
    }
    heap[at] = flow;
  }

  private pop(): void {
    const { heap } = this;
    const last = heap.pop() as Flow<Item>;
    if (heap.length === 0) return;
    let at = 0;
    for (let below = 1; below < heap.length; below = 2 * at + 1) {
      if (below + 1 < heap.length && isBefore(heap[below + 1] as Flow<Item>, heap[below] as Flow<Item>)) below++;
      const child = heap[below] as Flow<Item>;
      if (!isBefore(child, last)) break;
      heap[at] = child;
      at = below;
    }
    heap[at] = last;
  }
}

function isBefore<Item>(a: Flow<Item>, b: Flow<Item>): boolean {
  return a.tag < b.tag || (a.tag === b.tag && a.order < b.order);
}
