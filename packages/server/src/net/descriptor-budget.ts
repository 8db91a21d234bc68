/**
 * Shares the process's file descriptors among those who open them. The system gives out the lowest free number, so a
 * consumer that may only keep numbers below a limit leaves those above it to the others.
 *
 * **Invariant**: no incoming connection keeps one of the last 16 descriptors. The storage engine opens files at any
 * time, and ends the server if it cannot.
 */
import type { Socket } from "node:net";
import { DESCRIPTORS_LEFT_FREE, descriptorLimit, nextDescriptor } from "@rookery/storage/internal";
import { descriptorOf } from "../sockets/descriptors.ts";

/**
 * How many descriptors each consumer must leave. Operators can still connect when clients cannot, and other servers
 * when operators cannot.
 */
const DESCRIPTORS_RESERVED = { client: DESCRIPTORS_LEFT_FREE, idleOperator: 40, operator: 32, peer: 16 };

export type DescriptorConsumer = keyof typeof DESCRIPTORS_RESERVED;

export class DescriptorBudget {
  /**
   * @param limit - The process's limit, or −1 if it is unknown. By default it is read now, which takes a descriptor
   *   itself.
   */
  constructor(readonly limit = descriptorLimit()) {}

  allows(consumer: DescriptorConsumer, descriptor: number): boolean {
    return this.limit < 0 || descriptor < this.limit - DESCRIPTORS_RESERVED[consumer];
  }

  /** Whether the consumer may keep the next descriptor that the system gives out. */
  allowsNext(consumer: DescriptorConsumer): boolean {
    try {
      return this.allows(consumer, nextDescriptor());
    } catch {
      return false;
    }
  }

  /** Whether the consumer may keep this connection. If not, the caller must close it at once. */
  admits(consumer: DescriptorConsumer, socket: Socket): boolean {
    return this.allows(consumer, descriptorOf(socket) ?? 0);
  }
}
