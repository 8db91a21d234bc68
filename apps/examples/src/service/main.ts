/** A process of the service. */
import { runProgram } from "../support/program.ts";
import { runService } from "./service.ts";

await runProgram({
  usage: `Usage: node dist/service/main.js NAME

Works jobs off until it is told to end. One of all processes leads: it makes the jobs.`,
  flags: [],
  async run(words, surroundings) {
    const [name] = words.exactly(1) as [string];
    await runService({ ...surroundings, name });
  },
});
