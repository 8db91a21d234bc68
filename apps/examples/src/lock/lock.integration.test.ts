import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startTestEnsemble, startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import { type Programs, usePrograms } from "../support/processes.ts";
import type { Invoice } from "./book.ts";

describe("the example lock", () => {
  const programs = usePrograms("lock");

  it("the lock example numbers invoices without gaps or duplicates although several workers write them", async () => {
    await using server = await startTestServer();
    const book = await openBook(programs);
    const workers = ["anna", "ben", "cleo"].map((name) =>
      programs.start(server.connectString, "worker", name, "--book", book, "--invoices", "10", "--work-ms", "5"),
    );
    const ends = await Promise.all(workers.map(({ ended }) => ended));
    expect(ends.map(({ code, problems }) => ({ code, problems }))).toEqual(Array(3).fill({ code: 0, problems: "" }));
    const invoices = invoicesIn(programs);
    expect(invoices.map(({ number }) => number)).toEqual(Array.from({ length: 30 }, (_, index) => index + 1));
    // The workers took turns.
    expect(new Set(invoices.slice(0, 20).map(({ by }) => by)).size).toBeGreaterThan(1);
  }, 120_000);

  it("the lock example refuses the write of a holder that was paused while another took over", async () => {
    await using server = await startTestServer();
    const book = await openBook(programs);
    const args = ["--book", book, "--invoices", "1", "--work-ms", "5"];
    const paused = programs.start(server.connectString, "worker", "paused", ...args, "--stall-ms", "3000");
    const [, first] = await paused.waitForLine(/has the lock, token (\d+)/);
    await paused.waitForLine("pauses for");
    // It stays paused for as long as the other worker takes.
    paused.pause();
    const other = programs.start(server.connectString, "worker", "other", ...args);
    const [, second] = await other.waitForLine(/has the lock, token (\d+)/);
    expect(Number(second)).toBeGreaterThan(Number(first));
    expect((await other.ended).code).toBe(0);
    expect(paused.output).not.toContain("was fenced");
    paused.resume();
    await paused.waitForLine("paused was fenced, and the book rejected its write");
    // It takes the lock again, and writes the right number.
    expect((await paused.ended).code).toBe(0);
    expect(invoicesIn(programs).map(({ number, by }) => ({ number, by }))).toEqual([
      { number: 1, by: "other" },
      { number: 2, by: "paused" },
    ]);
  }, 120_000);

  it("the lock example passes the lock on when its holder is killed", async () => {
    await using server = await startTestServer();
    const book = await openBook(programs);
    const args = ["--book", book, "--invoices", "1"];
    const holder = programs.start(server.connectString, "worker", "holder", ...args, "--work-ms", "600000");
    await holder.waitForLine("has the lock");
    const next = programs.start(server.connectString, "worker", "next", ...args, "--work-ms", "5");
    await holder.end("SIGKILL");
    await next.waitForLine("next has the lock");
    expect((await next.ended).code).toBe(0);
    expect(invoicesIn(programs).map(({ by }) => by)).toEqual(["next"]);
  }, 120_000);

  it("the lock example releases the lock at once on shutdown", async () => {
    await using server = await startTestServer();
    const book = await openBook(programs);
    const args = ["--book", book, "--session-timeout-ms", "60000"];
    const holder = programs.start(server.connectString, "worker", "holder", ...args, "--work-ms", "600000");
    await holder.waitForLine("has the lock");
    const next = programs.start(server.connectString, "worker", "next", ...args, "--invoices", "1", "--work-ms", "5");
    expect(await holder.end("SIGTERM")).toMatchObject({ code: 0, problems: "" });
    expect((await next.ended).code).toBe(0);
  }, 120_000);

  it("the lock example keeps numbering when the ensemble's leader dies", async () => {
    await using ensemble = await startTestEnsemble({ servers: 3 });
    const book = await openBook(programs);
    const args = ["--book", book, "--invoices", "15", "--work-ms", "20"];
    const workers = ["anna", "ben"].map((name) => programs.start(ensemble.connectString, "worker", name, ...args));
    await workers[0]?.waitForLine(/wrote invoice/);
    await workers[1]?.waitForLine(/wrote invoice/);
    await (await ensemble.leader()).kill();
    const ends = await Promise.all(workers.map(({ ended }) => ended));
    expect(ends.map(({ code, problems }) => ({ code, problems }))).toEqual(Array(2).fill({ code: 0, problems: "" }));
    expect(invoicesIn(programs).map(({ number }) => number)).toEqual(Array.from({ length: 30 }, (_, at) => at + 1));
  }, 120_000);

  it("the lock example still refuses a stale token after the book is reopened", async () => {
    await using server = await startTestServer();
    const first = programs.start(server.connectString, "book", "--port", "0");
    const [, url] = await first.waitForLine(/open at (\S+)\./);
    expect((await fetch(`${url}/last`, { headers: { "fencing-token": "20" } })).status).toBe(200);
    await first.end("SIGKILL");
    const again = await openBook(programs);
    expect((await fetch(`${again}/last`, { headers: { "fencing-token": "19" } })).status).toBe(409);
    expect((await fetch(`${again}/last`, { headers: { "fencing-token": "20" } })).status).toBe(200);
  });

  it("the lock example explains what to do about a book that was written with another ensemble", async () => {
    await using server = await startTestServer();
    const book = await openBook(programs);
    await fetch(`${book}/last`, { headers: { "fencing-token": `${2n ** 62n}` } });
    const { code, problems } = await programs.start(server.connectString, "worker", "anna", "--book", book).ended;
    expect(code).toBe(1);
    expect(problems).toContain("Move its file away");
  });

  it("the lock example explains how to start the book if it is not running", async () => {
    await using server = await startTestServer();
    const args = ["worker", "anna", "--book", "http://127.0.0.1:1"];
    const { code, problems } = await programs.start(server.connectString, ...args).ended;
    expect(code).toBe(1);
    expect(problems).toContain("Start it with: node dist/lock/main.js book");
  });
});

async function openBook(programs: Programs): Promise<string> {
  const [, url] = await programs.start("", "book", "--port", "0").waitForLine(/open at (\S+)\./);
  return url as string;
}

function invoicesIn({ directory }: Programs): Invoice[] {
  const lines = readFileSync(join(directory, "invoices.jsonl"), "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line)).filter(({ number }) => number !== undefined);
}
