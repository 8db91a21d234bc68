/** Ad-serving nodes that share out slots: started as a node, or as a page that asks for every slot. */
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "@rookery/client";
import { openClient, runProgram, UsageError } from "../support/program.ts";
import { Page } from "./http.ts";
import { runNode } from "./node.ts";
import { pathsBelow } from "./paths.ts";

const PAGE_MS = 1000;

await runProgram({
  usage: `Usage: node dist/ads/main.js node NAME [--slots COUNT] [--port PORT] [--root PATH]
       node dist/ads/main.js page [--root PATH]

A node serves the slots that the coordinator assigns to it, and is the coordinator if it is elected. A page requests every slot each
second: slot:ad@node/generation.
  --slots   the number of slots, if this node starts first (12)
  --port    the port to listen on, at 127.0.0.1 (any)
  --root    the root znode (/ads)`,
  flags: ["slots", "port", "root"],
  async run(args, context) {
    const { signal, out } = context;
    const root = args.text("root", "/ads");
    if (args.first === "page") {
      args.exactly(1);
      await using client = await openClient(context);
      await showPage(client, root, signal, out);
    } else if (args.first === "node") {
      const [, id] = args.exactly(2) as [string, string];
      if (id.includes("/")) throw new UsageError(`${id} must be a name without slashes.`);
      const slots = args.integer("slots", 12, 1);
      const port = args.integer("port", 0);
      await using client = await openClient(context);
      await runNode({ client, id, root, slots, port, out, signal });
    } else throw new UsageError("Specify a command: node or page.");
  },
});

async function showPage(client: Client, root: string, signal: AbortSignal, out: (line: string) => void): Promise<void> {
  await using page = new Page(client, pathsBelow(root));
  await page.ready(signal);
  for (;;) {
    const slots = [...page.owners.keys()];
    const answers = await Promise.all(slots.map((slot) => describeSlot(page, slot)));
    out(answers.length === 0 ? "There are no slots yet: start a node." : answers.join("  "));
    await pause(PAGE_MS, undefined, { signal });
  }
}

async function describeSlot(page: Page, slot: number): Promise<string> {
  try {
    const { node, ad, generation } = await page.ask(slot, "ann", AbortSignal.timeout(PAGE_MS / 2));
    return `${slot}:${ad}@${node}/${generation}`;
  } catch {
    return `${slot}:nobody`;
  }
}
