/** Runs a job that takes a lock, and prints the OpenTelemetry spans of that. */
import { SpanStatusCode } from "@opentelemetry/api";
import {
  BasicTracerProvider,
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
} from "@opentelemetry/sdk-trace-base";
import { JobQueue, Mutex, textCodec } from "@rookery/recipes";
import { openClient, runProgram } from "../support/program.ts";
import { instrument } from "./instrumentation.ts";

await runProgram({
  usage: `Usage: node dist/tracing/main.js

Adds a job, runs it under a lock, and prints the OpenTelemetry spans of each attempt. The first attempt fails.`,
  flags: [],
  async run(args, context) {
    args.exactly(0);
    // A service would use an OTLP exporter here.
    const exporter = new InMemorySpanExporter();
    instrument(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).getTracer("rookery"));

    await using zk = await openClient(context);
    const jobs = new JobQueue(zk, "/examples/tracing/jobs", { codec: textCodec });
    const mutex = new Mutex(zk, "/examples/tracing/lock");
    const done = new AbortController();
    jobs.events.on("completed", () => done.abort());
    jobs.events.on("failed", ({ error }) => context.out(`The job failed: ${error}`));
    await jobs.add("a report", { jobId: "report" });
    await jobs.consume(
      async (_, { attempt, signal }) => {
        if (attempt === 1) throw new Error("the printer is out of paper");
        await mutex.withLock(() => zk.exists("/"), { signal });
      },
      { signal: AbortSignal.any([done.signal, context.signal]), failurePauseMs: 10 },
    );

    const spans = exporter.getFinishedSpans();
    for (const job of spans.filter(({ name }) => name.startsWith("process "))) {
      for (const line of linesOf(job, spans)) context.out(line);
    }
  },
});

/** A span and, indented, its children. */
function linesOf(span: ReadableSpan, all: readonly ReadableSpan[]): string[] {
  const { name, attributes, status, duration } = span;
  const server = `${attributes["server.address"]}:${attributes["server.port"]}`;
  const ms = (duration[0] * 1e3 + duration[1] / 1e6).toFixed(1);
  const error = status.code === SpanStatusCode.ERROR ? `, ${status.message}` : "";
  const children = all.filter(({ parentSpanContext }) => parentSpanContext?.spanId === span.spanContext().spanId);
  return [
    `${name} (${server}, ${ms} ms${error})`,
    ...children.flatMap((child) => linesOf(child, all).map((line) => `  ${line}`)),
  ];
}
