/** Several workers, one book of invoices, and a lock: started as the book, or as a worker. */
import { runProgram, UsageError } from "../support/program.ts";
import { serveBook } from "./book-server.ts";
import { runWorker } from "./worker.ts";

const BOOK = "http://127.0.0.1:8081";

await runProgram({
  usage: `Usage: node dist/lock/main.js book [--file FILE] [--port PORT]
       node dist/lock/main.js worker NAME [--book URL] [--invoices COUNT] [--work-ms MS] [--stall-ms MS]

The book keeps invoices in a file (invoices.jsonl) and listens on 127.0.0.1 (8081; 0: any port).
A worker writes invoices with ascending numbers, under a lock:
  --book      where the book is (${BOOK})
  --invoices  how many it writes (unlimited)
  --work-ms   how long each takes (1000)
  --stall-ms  blocks for this long during its first invoice, to simulate a GC pause (0)`,
  flags: ["file", "port", "book", "invoices", "work-ms", "stall-ms"],
  async run(args, context) {
    if (args.first === "book") {
      args.exactly(1);
      const port = args.integer("port", 8081);
      await serveBook({ ...context, file: args.text("file", "invoices.jsonl"), port });
    } else if (args.first === "worker") {
      const [, name] = args.exactly(2) as [string, string];
      await runWorker({
        ...context,
        name,
        book: args.text("book", BOOK),
        invoices: args.integer("invoices", Number.POSITIVE_INFINITY, 1),
        workMs: args.integer("work-ms", 1000),
        stallMs: args.integer("stall-ms", 0),
      });
    } else throw new UsageError("Specify a command: book or worker.");
  },
});
