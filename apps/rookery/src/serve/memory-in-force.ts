/** The memory limits that a server would have here, for `--show-config`. Their defaults depend on the machine. */
import { type Configuration, toOptions } from "@rookery/config";
import { budgetOf } from "@rookery/server/internal";
import type { Memory } from "@rookery/storage/internal";

const MIB = 2 ** 20;

/** Returns comment lines of a configuration file. */
export function formatMemoryInForce({ values }: Configuration, memory: Memory): string {
  const { options, replyCacheBytesMax, excess } = budgetOf(memory, toOptions(values).server);
  const lines = [
    `Memory limits in force, with ${size(memory.processBytes, true)} of memory and a JavaScript heap of ${size(memory.heapBytes, true)}:`,
    ...Object.entries(options).map(([key, bytes]) => `  ${key}=${size(bytes)}`),
    `  reply cache: ${size(replyCacheBytesMax, true)}`,
  ];
  if (excess !== undefined)
    lines.push(`Warning: the memory settings exceed the process's memory: lower ${excess.settings.join(", ")}`);
  return lines.map((line) => `# ${line}\n`).join("");
}

function size(bytes: number, isRounded = false): string {
  return isRounded || bytes % MIB === 0 ? `${Math.floor(bytes / MIB)}m` : `${bytes}`;
}
