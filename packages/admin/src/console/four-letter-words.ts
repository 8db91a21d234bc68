/** Reads a server's answers to four-letter words. */

/** Why a server has not answered. */
export function problemOf({ code = "", message }: NodeJS.ErrnoException): string {
  return PROBLEMS[code] ?? message;
}

const PROBLEMS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens at its port",
  ECONNRESET: "it closes the connection",
  EHOSTUNREACH: "there is no way to its machine",
  ENETUNREACH: "there is no way to its machine",
  ENOTFOUND: "the name of its machine is not known",
  EAI_AGAIN: "the name of its machine cannot be looked up",
  ETIMEDOUT: "it does not answer",
};

/** The answer to `srvr`. */
export interface SrvrReport {
  readonly mode: string;
  readonly zxid: string;
  readonly version: string;
  readonly averageMs: number;
  readonly maxMs: number;
  readonly connections: number;
  readonly unfit: string | undefined;
}

/** Undefined if the server says that it serves no client. */
export function readSrvr(text: string): SrvrReport | undefined {
  const line = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(text)?.[1];
  const mode = line("Mode");
  if (mode === undefined) return undefined;
  const [, average = 0, max = 0] = (line("Latency min/avg/max") ?? "").split("/").map(Number);
  return {
    mode,
    zxid: (line("Zxid") ?? "0x0").slice(2),
    version: (line("Zookeeper version") ?? "").split("-")[0] ?? "",
    averageMs: average,
    maxMs: max,
    connections: Number(line("Connections") ?? 0),
    unfit: line("Not fit"),
  };
}

/** The numbers by name. Undefined if the server refuses the word. */
export function readMntr(text: string): ReadonlyMap<string, number> | undefined {
  if (!text.startsWith("zk_")) return undefined;
  const values = new Map<string, number>();
  for (const line of text.split("\n")) {
    const [name = "", value = ""] = line.split("\t");
    if (value !== "" && !Number.isNaN(Number(value))) values.set(name.slice(3), Number(value));
  }
  return values;
}
