/** A session from its beginning to its end, step by step, on the bare client. */
import { runProgram } from "../support/program.ts";
import { runSession } from "./session.ts";

await runProgram({
  usage: `Usage: node dist/session/main.js [--stay]

Connects, creates, reads, writes, watches, deletes and disconnects, and prints the result of each step.
  --stay   then keeps an ephemeral znode until it is interrupted, and reports session state changes`,
  flags: [],
  switches: ["stay"],
  async run(args, context) {
    args.exactly(0);
    await runSession({ ...context, stay: args.has("stay") });
  },
});
