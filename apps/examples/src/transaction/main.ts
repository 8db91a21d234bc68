/** Transfers between accounts that different processes keep: started as an account, or to transfer, recover or list. */
import { runProgram, UsageError } from "../support/program.ts";
import { list, recover, transfer } from "./coordinator.ts";
import { keepAccount } from "./keeper.ts";

await runProgram({
  usage: `Usage: node dist/transaction/main.js account NAME [--file FILE] [--opening AMOUNT]
       node dist/transaction/main.js transfer FROM TO AMOUNT [--hold begun|decided] [--decision-timeout-ms MS]
       node dist/transaction/main.js recover [--keep-ms MS]
       node dist/transaction/main.js list

  account   keeps an account in a file (NAME.jsonl); a new one begins with AMOUNT (100)
  transfer  moves an amount from one to the other, in both or in neither
            --hold: stops there, to be killed; --decision-timeout-ms (10000): aborted if not decided by then
  recover   decides and cleans up the transfers of crashed coordinators; retains finished ones for MS (60000)
  list      shows the transfers in progress`,
  flags: ["file", "opening", "hold", "decision-timeout-ms", "keep-ms"],
  async run(args, context) {
    switch (args.first) {
      case "account": {
        const [, name] = args.exactly(2) as [string, string];
        const file = args.text("file", `${name}.jsonl`);
        return keepAccount({ ...context, name, file, opening: args.integer("opening", 100) });
      }
      case "transfer": {
        const [, from, to, text] = args.exactly(4) as [string, string, string, string];
        const amount = Number(text);
        if (!Number.isSafeInteger(amount) || amount < 1) throw new UsageError(`${text} is not a positive integer.`);
        if (from === to) throw new UsageError("A transfer is between two accounts.");
        const hold = args.text("hold");
        if (hold !== undefined && hold !== "begun" && hold !== "decided")
          throw new UsageError(`--hold is ${hold}: it must be begun or decided.`);
        const decisionTimeoutMs = args.integer("decision-timeout-ms", 10_000, 1);
        return transfer({ ...context, from, to, amount, hold, decisionTimeoutMs });
      }
      case "recover":
        args.exactly(1);
        return recover({ ...context, keepMs: args.integer("keep-ms", 60_000) });
      case "list":
        args.exactly(1);
        return list(context);
      default:
        throw new UsageError("Specify a command: account, transfer, recover or list.");
    }
  },
});
