/** A log that several processes write and several follow: started as a writer or as a reader. */
import { runProgram, UsageError } from "../support/program.ts";
import { runReader } from "./reader.ts";
import { runWriter } from "./writer.ts";

await runProgram({
  usage: `Usage: node dist/log/main.js write NAME [--file FILE] [--every-ms MS] [--keep COUNT]
       node dist/log/main.js read NAME [--copy FILE] [--skip-removed]

  write  appends lines of standard input, or of FILE (exactly once, even across restarts)
         --every-ms: the pause after each (0); --keep: retain at least the newest COUNT entries (all)
  read   follows the log and copies it to a file (NAME.jsonl), from which it resumes after a restart
         --skip-removed: continue even if entries were removed before they were copied`,
  flags: ["file", "every-ms", "keep", "copy"],
  switches: ["skip-removed"],
  async run(args, context) {
    if (args.first !== "write" && args.first !== "read") throw new UsageError("Specify a command: write or read.");
    const [, name] = args.exactly(2) as [string, string];
    if (args.first === "read") {
      const copy = args.text("copy", `${name}.jsonl`);
      return runReader({ ...context, name, copy, skipRemoved: args.has("skip-removed") });
    }
    const keep = args.text("keep") === undefined ? undefined : args.integer("keep", 0);
    const everyMs = args.integer("every-ms", 0);
    return runWriter({ ...context, name, file: args.text("file"), everyMs, keep });
  },
});
