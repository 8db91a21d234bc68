/** The flags that only the benchmark has. */
import { type Flag, UsageError } from "@rookery/testkit/flags";

export interface Address {
  readonly host: string;
  readonly port: number;
}

export const SETTINGS: Flag<Readonly<Record<string, string>>> = {
  placeholder: "key=value,…",
  help: "further lines of Rookery's zoo.cfg",
  fallback: {},
  read(text) {
    const pairs = text.split(",").map((pair) => /^([\w.]+)=(.*)$/.exec(pair)?.slice(1));
    if (pairs.includes(undefined)) throw new UsageError("key=value, or several with commas between them");
    return Object.fromEntries(pairs as string[][]);
  },
};

/** `host:port,host:port`; an IPv6 address stands in brackets. */
export function addresses(help: string, fallback: string): Flag<readonly Address[]> {
  return {
    placeholder: "host:port,…",
    help: `${help} (${fallback})`,
    fallback: readAddresses(fallback),
    read: readAddresses,
  };
}

export function znodePath(help: string, fallback: string): Flag<string> {
  return {
    placeholder: "path",
    help: `${help} (${fallback})`,
    fallback,
    read(text) {
      if (!/^\/[\w.-]*[\w-][\w.-]*$/.test(text)) throw new UsageError("a path of one name, as /bench");
      return text;
    },
  };
}

function readAddresses(text: string): readonly Address[] {
  return text.split(",").map((part) => {
    const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/.exec(part) ?? [];
    const host = bracketed ?? plain;
    const port = Number(digits);
    if (host === undefined || !(port >= 1 && port <= 65_535)) {
      throw new UsageError("host:port, or several with commas between them");
    }
    return { host, port };
  });
}
