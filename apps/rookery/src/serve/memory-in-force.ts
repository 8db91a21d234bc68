/** The memory limits that a server would have here, for `--show-config`. Their defaults depend on the machine. */

import { type Configuration, toOptions } from "@rookery/config";
import { inBytes } from "@rookery/config/internal";
import { budgetOf } from "@rookery/server/internal";
import type { Memory } from "@rookery/storage/internal";

const rounded = (bytes: number) => inBytes(bytes - (bytes % 2 ** 20));

/** Returns comment lines of a configuration file. */
export function formatMemoryInForce({ values }: Configuration, memory: Memory): string {
  const { options, replyCacheBytesMax, excess } = budgetOf(memory, toOptions(values).server);
  const lines = [
    `Memory limits in force, with ${rounded(memory.processBytes)} of memory and a JavaScript heap of ${rounded(memory.heapBytes)}:`,
    ...Object.entries(options).map(([key, bytes]) => `  ${key}=${inBytes(bytes)}`),
    `  reply cache: ${rounded(replyCacheBytesMax)}`,
  ];
  if (excess !== undefined)
    lines.push(`Warning: the memory settings exceed the process's memory: lower ${excess.settings.join(", ")}`);
  return lines.map((line) => `# ${line}\n`).join("");
}
