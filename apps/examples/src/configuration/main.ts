/** A service whose configuration changes while it runs: started as the service, or to change it. */
import { runProgram, UsageError } from "../support/program.ts";
import { set, store, unset } from "./change.ts";
import { runService } from "./service.ts";

await runProgram({
  usage: `Usage: node dist/configuration/main.js serve [--port PORT]
       node dist/configuration/main.js set NAME=VALUE ...
       node dist/configuration/main.js unset NAME
       node dist/configuration/main.js store NAME=TEXT

  serve  listens on 127.0.0.1 (8082; 0: any port)
  set    stores values atomically, if all are valid
  unset  restores the default
  store  stores text without validation, as other tools can
The names are greeting, requestsPerSecond, maintenance (true or false) and headers (JSON).`,
  flags: ["port"],
  async run(args, context) {
    switch (args.first) {
      case "serve":
        args.exactly(1);
        return runService({ ...context, port: args.integer("port", 8082) });
      case "set":
        return set(args.all().slice(1), context);
      case "unset":
        return unset(args.exactly(2)[1] as string, context);
      case "store":
        return store(args.exactly(2)[1] as string, context);
      default:
        throw new UsageError("Specify a command: serve, set, unset or store.");
    }
  },
});
