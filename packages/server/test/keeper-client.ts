/**
 * Requests as ClickHouse sends them, and replies as it reads them. The numbers are written out, so that they check the
 * server's tables.
 */
import { JuteReader, type JuteWriter } from "@rookery/protocol/client";
import type { Cluster, ClusterClient } from "./cluster.ts";
import { eventLine, frame } from "./harness.ts";

export type Op = readonly [opcode: number, write: (out: JuteWriter) => void];

function at(opcode: number, path: string, rest: Op[1]): Op {
  return [
    opcode,
    (out) => {
      out.string(path);
      rest(out);
    },
  ];
}

const creating =
  (opcode: number) =>
  (path: string, { flags = 0, perms = 31, data = "" } = {}) =>
    at(opcode, path, (out) => {
      out.string(data);
      out.int(1);
      out.int(perms);
      out.string("world");
      out.string("anyone");
      out.int(flags);
    });
const numbered =
  (opcode: number) =>
  (path: string, number = -1) =>
    at(opcode, path, (out) => out.int(number));
const reading =
  (opcode: number) =>
  (path: string, watch = false) =>
    at(opcode, path, (out) => out.bool(watch));
const several =
  (opcode: number) =>
  (...ops: readonly Op[]): Op => [
    opcode,
    (out) => {
      for (const [type, write] of [...ops, [-1, () => {}] as Op]) {
        out.int(type);
        out.bool(type === -1);
        out.int(-1);
        write(out);
      }
    },
  ];

export const op = {
  create: creating(1),
  remove: numbered(2),
  exists: reading(3),
  get: reading(4),
  names: reading(8),
  check: numbered(13),
  multi: several(14),
  multiRead: several(22),
  list: (path: string, filter = 0, watch = false) =>
    at(500, path, (out) => out.raw(Uint8Array.of(Number(watch), filter))),
  absent: numbered(501),
  ensure: creating(502),
  removeAll: numbered(503),
};

export class KeeperClient {
  readonly connection: ClusterClient;
  private readonly cluster: Cluster;
  private readonly opcodes: number[] = [];
  private readonly lines: string[] = [];

  constructor(cluster: Cluster, connection: ClusterClient) {
    this.cluster = cluster;
    this.connection = connection;
    connection.onReply = (reply) => this.lines.push(this.lineOf(new JuteReader(reply)));
  }

  send(...ops: readonly Op[]): void {
    this.connection.send(...ops.map(([opcode, write]) => frame(this.opcodes.push(opcode), opcode, write)));
  }

  /** A line for each reply and event since the last call. */
  async ask(...ops: readonly Op[]): Promise<string[]> {
    this.send(...ops);
    await this.cluster.settle();
    return this.lines.splice(0);
  }

  private lineOf(input: JuteReader): string {
    const xid = input.int();
    input.long();
    const code = input.int();
    if (xid === -1) return eventLine(input.source);
    if (code !== 0) return `${code}`;
    const line = bodyOf(this.opcodes[xid - 1] ?? 0, input);
    return input.remaining === 0 ? line : `${line} and ${input.remaining} bytes`;
  }
}

function bodyOf(opcode: number, input: JuteReader): string {
  if (opcode === 14 || opcode === 22) return resultsOf(input);
  let text = "ok";
  if (opcode === -1) text = `${input.int()}`;
  if (opcode === 1 || opcode === 502) text = input.text();
  if (opcode === 4) text = Buffer.from(input.buffer() ?? []).toString("latin1");
  if (opcode === 8 || opcode === 500)
    text = Array.from({ length: input.int() }, () => input.text())
      .sort()
      .join();
  if (opcode === 3 || opcode === 4 || opcode === 500) input.skip(68);
  return text;
}

function resultsOf(input: JuteReader): string {
  const results: string[] = [];
  for (;;) {
    const type = input.int();
    const done = input.bool();
    const code = input.int();
    if (done) return results.join(" ");
    results.push(`${type}:${code === 0 || type === -1 ? bodyOf(type, input) : code}`);
  }
}
