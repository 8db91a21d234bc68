/** Plays the rows of one library in a process of its own, so that its CPU time can be read: see `players.ts`. */
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { answer, LocalPlayer } from "./players.ts";
import { callbackRows } from "./rows/callback-client.ts";
import { CLIENT_ROWS } from "./rows/client.ts";
import { RECIPE_ROWS } from "./rows/recipes.ts";

/** A package with the API of node-zookeeper-client. Without it, our client and recipes. */
const [library] = process.argv.slice(2);
const player = new LocalPlayer(
  library === undefined ? [...CLIENT_ROWS, ...RECIPE_ROWS] : callbackRows(createRequire(import.meta.url)(library)),
);
for await (const line of createInterface({ input: process.stdin })) console.log(await answer(player, line));
process.exit(0);
