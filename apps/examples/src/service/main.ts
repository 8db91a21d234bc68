/** A process of the service. */
import { runProgram } from "../support/program.ts";
import { runService } from "./service.ts";

await runProgram({
  usage: `Usage: node dist/service/main.js NAME [--secrets DIRECTORY]

Processes jobs until it is stopped. One process is the leader, and produces the jobs.
With --secrets it connects with TLS and a password, and protects its znodes.`,
  flags: ["secrets"],
  async run(args, context) {
    const [name] = args.exactly(1) as [string];
    await runService({ ...context, name, secrets: args.text("secrets") });
  },
});

// A handler that has ignored its signal would keep the process alive, and go on beside the next run of its job.
process.stdout.write("", () => process.exit());
