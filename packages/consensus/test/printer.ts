/**
 * Turns what happens in a cluster into lines of text: the virtual time, the server, and what it says or does.
 *
 * What a server says to several others at one moment becomes one line. Heartbeats without news, votes
 * and hails are left out unless a test asks for them.
 */
import type { RoleState } from "../src/index.ts";
import type { ClusterEvent } from "./cluster.ts";
import { type Kind, type NameOf, wordsOfMessage, wordsOfStore, wordsOfTrace } from "./words.ts";

const WIDTH = 118;
/** Width of the column with the time, and of the space behind it. */
const INDENT = 10;
/** The margin of lines that have no time of their own. */
export const MARGIN = " ".repeat(INDENT);

interface Line {
  readonly at: number;
  /** The sender of a message. Empty if the line is no message. */
  readonly from: string;
  readonly to: string[];
  readonly text: string;
}

export class Printer {
  readonly shown = new Set<Kind>(["messages", "decisions"]);
  private readonly name: NameOf;
  private lines: Line[] = [];
  /** The time that was last printed. */
  private printedAt = -1;
  /**
   * For each pair of servers, the newest entry that was acknowledged and the newest round of
   * reads. A message that only repeats them is no news.
   */
  private readonly said = new Map<string, number>();

  constructor(name: NameOf) {
    this.name = name;
  }

  readonly onEvent = (event: ClusterEvent, at: number): void => {
    const { name } = this;
    switch (event.what) {
      case "message": {
        const kind = this.kindOf(event);
        if (!this.shown.has(kind)) return;
        const text = `${wordsOfMessage(event.message, name)}${event.lost ? "   ✗ lost" : ""}`;
        this.message(at, name(event.from), name(event.to), text);
        return;
      }
      case "trace": {
        const text = wordsOfTrace(event.event, name);
        if (text !== undefined && this.shown.has("decisions")) this.line(at, text);
        return;
      }
      case "role":
        this.role(at, name(event.sid), event.role, event.before);
        return;
      case "disk":
        if (event.done && this.shown.has("disk"))
          this.line(at, `${name(event.sid)}'s disk has ${wordsOfStore(event.operation, name)}`);
        return;
      case "server":
        this.line(at, `${name(event.sid)} ${event.text}`);
        return;
      case "client":
        this.line(at, `a client of ${name(event.sid)} ${event.text}`);
        return;
    }
  };

  /** Makes the next line show its time, even if the line before has the same time. */
  beginBlock(): void {
    this.printedAt = -1;
  }

  /** Returns the lines since the last call. A line shows its time only if the time has changed. */
  take(): string[] {
    const printed: string[] = [];
    for (const { at, from, to, text } of this.lines) {
      const time = at === this.printedAt ? "" : (at / 1000).toFixed(3);
      this.printedAt = at;
      const body = from === "" ? text : `${from} → ${to.join(" ")}: ${text}`;
      printed.push(...wrap(`${time.padStart(INDENT - 2)}  ${body}`));
    }
    this.lines = [];
    return printed;
  }

  private role(at: number, self: string, role: RoleState, before: RoleState): void {
    if (this.shown.has("roles")) {
      const whom = role.role === "leading" || role.leader === 0 ? "" : ` ${this.name(role.leader)}`;
      this.line(at, `${self} is ${role.role}${whom}, ${role.phase}, epoch ${role.epoch}`);
    }
    if (role.canServe === before.canServe || !this.shown.has("decisions")) return;
    this.line(
      at,
      role.canServe
        ? `${self} serves clients, ${role.role} in epoch ${role.epoch}`
        : `${self} serves no clients any more`,
    );
  }

  private kindOf({ from, to, message }: Extract<ClusterEvent, { what: "message" }>): Kind {
    if (message.type === "hail") return "hails";
    if (message.type === "notify") return "votes";
    if (message.type === "heartbeat")
      return this.isNews(`${from}>${to} asks`, message.readSeq) ? "messages" : "heartbeats";
    if (message.type !== "appendAck" || message.reject !== undefined) return "messages";
    const newRound = this.isNews(`${from}>${to} answers`, message.readSeq);
    const newLevel = this.isNews(`${from}>${to} ${message.epoch}`, message.durable);
    return newRound || newLevel ? "messages" : "heartbeats";
  }

  private isNews(of: string, value: number): boolean {
    if (value <= (this.said.get(of) ?? 0)) return false;
    this.said.set(of, value);
    return true;
  }

  private message(at: number, from: string, to: string, text: string): void {
    const same = this.lines.findLast((line) => line.at === at && line.from === from && line.text === text);
    if (same !== undefined && !same.to.includes(to)) same.to.push(to);
    else this.lines.push({ at, from, to: [to], text });
  }

  private line(at: number, text: string): void {
    this.lines.push({ at, from: "", to: [], text });
  }
}

/** Breaks a line that is too long. */
export function wrap(line: string): string[] {
  const lines: string[] = [];
  let rest = line;
  while (rest.length > WIDTH) {
    const at = rest.lastIndexOf(" ", WIDTH);
    if (at <= INDENT + 4) break;
    lines.push(rest.slice(0, at));
    rest = `${MARGIN}    ${rest.slice(at + 1)}`;
  }
  lines.push(rest);
  return lines;
}
