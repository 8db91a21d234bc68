/**
 * Audit events and their two formats: ZooKeeper's text line, and JSON. Source: ZooKeeper 3.9, AuditEvent and
 * ZKAuditProvider.
 */

export interface AuditEvent {
  /** For example `0x10000…`. Absent for what the server does by itself. */
  readonly session?: string;
  /**
   * The client's authenticated users, separated by commas. For the server's own actions, the user that runs the server.
   */
  readonly user: string;
  readonly ip?: string;
  readonly operation: AuditedOperation;
  readonly znode?: string;
  /** For example `persistent_sequential`. Only a create has it. */
  readonly znodeType?: string;
  /** The ACL as the client asked for it. */
  readonly acl?: string;
  readonly result: "success" | "failure" | "invoked";
}

export type AuditedOperation =
  | "serverStart"
  | "serverStop"
  | "create"
  | "delete"
  | "setData"
  | "setAcl"
  | "multiOperation"
  | "reconfig"
  | "ephemeralZNodeDeletionOnSessionCloseOrExpire";

/** The destination of audit events. Writing an event never blocks. */
export interface AuditLog {
  write(event: AuditEvent): void;
}

const FIELDS = [
  ["session", "session"],
  ["user", "user"],
  ["ip", "ip"],
  ["operation", "operation"],
  ["znode", "znode"],
  ["znodeType", "znode_type"],
  ["acl", "acl"],
  ["result", "result"],
] as const;

/** A client chooses its user name. These characters would let it forge fields, or control a reader's terminal. */
const CONTROL = /\p{Cc}/gu;

/** The fields as `key=value`, with tabs between them. */
function auditText(event: AuditEvent): string {
  let text = "";
  for (const [field, key] of FIELDS) {
    const value = event[field];
    if (value !== undefined) text += `${text === "" ? "" : "\t"}${key}=${value.replace(CONTROL, "")}`;
  }
  return text;
}

/** A line in the form that ZooKeeper's own logging configuration gives it: local time, level, class. */
export function auditLine(event: AuditEvent, at: Date): string {
  const level = event.result === "failure" ? "ERROR" : "INFO";
  return `${localTime(at)} ${level} audit.Slf4jAuditLogger: ${auditText(event)}\n`;
}

export function auditJson(event: AuditEvent, at: Date): string {
  const fields: Record<string, string> = { time: at.toISOString() };
  for (const [field, key] of FIELDS) {
    const value = event[field];
    if (value !== undefined) fields[key] = value;
  }
  // JSON escapes only the control characters below the space.
  const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${JSON.stringify(fields).replace(CONTROL, escaped)}\n`;
}

/** For example `2026-12-18 17:10:02,047`. */
function localTime(at: Date): string {
  if (at.getTime() !== lastTime.ms) lastTime = { ms: at.getTime(), text: localText(at) };
  return lastTime.text;
}

/** A busy server logs many lines in each millisecond. */
let lastTime = { ms: Number.NaN, text: "" };

function localText(at: Date): string {
  const two = (number: number) => `${number}`.padStart(2, "0");
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  const time = `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
  return `${day} ${time},${`${at.getMilliseconds()}`.padStart(3, "0")}`;
}
