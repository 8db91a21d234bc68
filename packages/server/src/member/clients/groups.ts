/**
 * Finds the allowances of a client: one for each target that names it. `address:*` and `identity:*` match the clients
 * that no other target names.
 */

import { JuteReader, OpCode, ProtocolError } from "@rookery/protocol/client";
import { ipMatches, kindOf, kinOf } from "@rookery/protocol/internal";
import type { Identity } from "@rookery/tree";
import { shownUser } from "@rookery/tree/internal";
import type { LimitsDocument } from "../../limits-document.ts";
import { Allowance, type GroupLimits, type ResourceHolder } from "./client-group-usage.ts";

export class Groups<Member extends ResourceHolder> {
  readonly isEmpty: boolean;
  readonly chroots: readonly string[];
  private readonly ranges: readonly string[];
  private readonly allowances = new Map<string, Allowance<Member>>();

  constructor(private readonly limits: LimitsDocument) {
    const targets = Object.keys(limits).filter((target) => target !== "server");
    const named = (kind: string) => targets.filter((one) => one.startsWith(kind)).map((one) => one.slice(kind.length));
    this.isEmpty = targets.length === 0;
    this.chroots = named("chroot:");
    this.ranges = named("address:").filter((range) => range !== "*");
  }

  of(address: string, identities: readonly Identity[], chroots: readonly string[], nowMs: number): Allowance<Member>[] {
    if (identities.some(({ scheme }) => scheme === "super")) return [];
    const found = new Set<Allowance<Member>>();
    const take = (target: string, otherwise = target) => {
      const limits: GroupLimits | undefined = this.limits[target] ?? this.limits[otherwise];
      if (limits === undefined) return;
      const allowance = this.allowances.get(target) ?? new Allowance(target, limits, nowMs);
      this.allowances.set(target, allowance);
      found.add(allowance);
    };
    for (const range of this.ranges) {
      if (ipMatches(address, range)) take(`address:${range}`);
    }
    if (found.size === 0) take(`address:${address}`, "address:*");
    for (const one of identities) {
      if (one.scheme !== "ip") take(`identity:${one.scheme}:${shownUser(one)}`, "identity:*");
    }
    for (const chroot of chroots) take(`chroot:${chroot}`);
    return [...found];
  }

  /** Forgets unused allowances. One that is in debt stays, so that a reconnect gains nothing. */
  sweep(nowMs: number): void {
    for (const [target, allowance] of this.allowances) {
      if (allowance.isUnused(nowMs)) this.allowances.delete(target);
    }
  }
}

/**
 * A chroot exists only in the client, so the server infers it: a connection is in a chroot while all its requests are.
 * @param known - The chroots that hold all earlier requests. Undefined before the first request that shows one.
 * @returns `known` itself if nothing has changed.
 */
export function chrootsAfter(
  all: readonly string[],
  known: readonly string[] | undefined,
  path: string,
): readonly string[] | undefined {
  // Clients read the servers' own znodes, and create the parents of their chroot.
  if (isWithin(path, "/zookeeper") || isWithin(path, "/keeper") || path === "/") return known;
  const before = known ?? all;
  if (
    before.some((chroot) => chroot !== path && isWithin(chroot, path)) &&
    !before.some((chroot) => isWithin(path, chroot))
  )
    return known;
  const left = before.filter((chroot) => isWithin(path, chroot) || isWithin(chroot, path));
  return left.length === known?.length ? known : left;
}

function isWithin(path: string, top: string): boolean {
  return path.startsWith(top) && (path.length === top.length || path[top.length] === "/");
}

/** The first path in a request, if it has one. */
export function firstPathOf(frame: Buffer): string | undefined {
  const input = new JuteReader(frame, 4);
  try {
    const opcode = input.int();
    if (opcode === OpCode.multi || opcode === OpCode.multiRead) input.skip(9);
    else if (opcode === OpCode.setWatches || opcode === OpCode.setWatches2) {
      input.skip(8);
      for (let lists = 5; input.int() === 0;) {
        if (--lists === 0) return undefined;
      }
    } else if (input.remaining === 0 || kindOf(kinOf(opcode)) === "identity") return undefined;
    const path = input.string();
    return path?.startsWith("/") === true ? path : undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
