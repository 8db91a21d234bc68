/** Reads callgrind's output. Source: the valgrind manual, "Callgrind Format Specification". */

/** The instructions of each function, without those of the functions that it calls. */
export type Profile = ReadonlyMap<string, number>;

/** A pipelined read takes about 6,000. A parent that only waits for its child process takes about 200. */
const REQUEST_INSTRUCTIONS_MIN = 1000;

/**
 * @param dump - Written with `--compress-strings=no`.
 * @param perfMap - V8's list of its compiled code, which callgrind knows only by address.
 * @throws If the functions do not add up to the dump's total.
 */
export function readProfile(dump: string, perfMap: string): Profile {
  const compiled = namesByAddress(perfMap);
  const profile = new Map<string, number>();
  let name = "";
  let isCall = false;
  for (const line of dump.split("\n")) {
    if (line.startsWith("fn=")) {
      // A quote and a number mark a level of recursion.
      const symbol = line.slice("fn=".length).replace(/'\d+$/, "");
      name = compiled.get(symbol.replace(/^0x0*/, "")) ?? symbol;
    } else if (line.startsWith("calls=")) {
      isCall = true;
    } else if (/^[\d+*-]/.test(line)) {
      // The line after a call has the cost of the callee.
      if (!isCall) profile.set(name, (profile.get(name) ?? 0) + Number(line.split(" ")[1] ?? 0));
      isCall = false;
    }
  }
  const total = Number(/^totals: (\d+)$/m.exec(dump)?.[1]);
  if (sumOf(profile) !== total) throw new Error(`callgrind's functions add up to ${sumOf(profile)}, not to ${total}`);
  return profile;
}

/** @throws If the count is too low for a process that has served the requests. */
export function perRequest(profile: Profile, requests: number): Profile {
  const each = Math.round(sumOf(profile) / requests);
  if (each < REQUEST_INSTRUCTIONS_MIN) {
    throw new Error(`a request took only ${each} instructions, so another process or thread must have served it`);
  }
  return new Map([...profile].map(([name, instructions]) => [name, instructions / requests]));
}

export function sumOf(profile: Profile): number {
  return [...profile.values()].reduce((sum, instructions) => sum + instructions, 0);
}

/** A name has its package instead of its position, which differs between builds. Later code replaces earlier code. */
function namesByAddress(perfMap: string): ReadonlyMap<string, string> {
  const lines = perfMap.matchAll(/^(?:0x)?([\da-f]+) \S+ (?:JS:[*^~+]?'?)?(.*)$/gm);
  return new Map([...lines].map(([, address = "", name = ""]) => [address, withoutPosition(name)]));
}

function withoutPosition(name: string): string {
  return name.replace(/ file:.*\/([^/]+)\/dist\/.*$/, " ($1)").replace(/:\d+:\d+$/, "");
}
