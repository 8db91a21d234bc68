import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { startTestEnsemble, startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import { type Programs, usePrograms } from "../support/processes.ts";
import { Account } from "./account.ts";

describe("the example transaction", () => {
  const programs = usePrograms("transaction");

  it("a transfer moves an amount from one account to the other", async () => {
    await using server = await startTestServer();
    await keepBoth(programs, server.connectString);
    expect(await programs.start(server.connectString, "transfer", "anna", "ben", "30").ended).toMatchObject({
      code: 0,
      problems: "",
    });
    expect(balances(programs)).toEqual({ anna: 70, ben: 130, pending: [] });
    expect((await programs.start(server.connectString, "list").ended).output).toContain("There are no transfers");
  }, 120_000);

  it("a transfer changes neither account if the balance is too low", async () => {
    await using server = await startTestServer();
    const [anna] = await keepBoth(programs, server.connectString);
    const { code, output, problems } = await programs.start(server.connectString, "transfer", "anna", "ben", "101")
      .ended;
    expect(code).toBe(1);
    expect(output).toContain("anna abort");
    expect(problems).toContain("aborted: no account has changed");
    await anna.waitForLine("101 exceeds the available balance of 100");
    expect(balances(programs)).toEqual({ anna: 100, ben: 100, pending: [] });
  }, 120_000);

  it("a transfer cannot spend an amount that an undecided transfer has reserved", async () => {
    await using server = await startTestServer();
    const [anna] = await keepBoth(programs, server.connectString, "ben");
    const args = ["--hold", "begun", "--decision-timeout-ms", "600000"];
    programs.start(server.connectString, "transfer", "anna", "cleo", "60", ...args);
    await anna.waitForLine("holds 100, of which 40 can be spent");
    expect((await programs.start(server.connectString, "transfer", "anna", "ben", "60").ended).code).toBe(1);
    expect((await programs.start(server.connectString, "transfer", "anna", "ben", "40").ended).code).toBe(0);
    expect(balances(programs)).toMatchObject({ anna: 60, ben: 140 });
  }, 120_000);

  it("a transfer is recovered by another process if its coordinator is killed between the votes and the decision", async () => {
    await using server = await startTestServer();
    const both = await keepBoth(programs, server.connectString);
    const args = ["--hold", "begun", "--decision-timeout-ms", "600000"];
    const coordinator = programs.start(server.connectString, "transfer", "anna", "ben", "30", ...args);
    for (const account of both) await account.waitForLine("is prepared");
    await coordinator.end("SIGKILL");
    expect(balances(programs)).toMatchObject({ anna: 100, ben: 100 });
    await untilBothVoted(programs, server.connectString);
    const { output } = await programs.start(server.connectString, "recover").ended;
    expect(output).toMatch(/: committed\.$/m);
    for (const account of both) await account.waitForLine("done");
    expect(balances(programs)).toEqual({ anna: 70, ben: 130, pending: [] });
    const again = await programs.start(server.connectString, "recover", "--keep-ms", "0").ended;
    expect(again.output).toMatch(/: (forgotten|unfinished)\.$/m);
  }, 120_000);

  it("a transfer is decided by the accounts when it times out and no process recovers it", async () => {
    await using server = await startTestServer();
    const both = await keepBoth(programs, server.connectString);
    const args = ["--hold", "begun", "--decision-timeout-ms", "4000"];
    const coordinator = programs.start(server.connectString, "transfer", "anna", "ben", "30", ...args);
    await coordinator.waitForLine("begun");
    await coordinator.end("SIGKILL");
    for (const account of both) await account.waitForLine("done");
    expect(balances(programs)).toEqual({ anna: 70, ben: 130, pending: [] });
  }, 120_000);

  it("a transfer is aborted if it times out before one account votes, and the other's reservation is released", async () => {
    await using server = await startTestServer();
    const anna = await keep(programs, server.connectString, "anna");
    const args = ["--hold", "begun", "--decision-timeout-ms", "4000"];
    const coordinator = programs.start(server.connectString, "transfer", "anna", "ben", "30", ...args);
    await coordinator.waitForLine("begun");
    await coordinator.end("SIGKILL");
    await anna.waitForLine("aborted; holds 100, of which 100 can be spent");
    // A participant that starts later learns the outcome, and changes nothing.
    await keep(programs, server.connectString, "ben");
    expect(balances(programs)).toEqual({ anna: 100, ben: 100, pending: [] });
  }, 120_000);

  it("a transfer is carried out once by an account that was killed after its vote", async () => {
    await using server = await startTestServer();
    const [anna, ben] = await keepBoth(programs, server.connectString);
    const args = ["--hold", "begun", "--decision-timeout-ms", "600000"];
    programs.start(server.connectString, "transfer", "anna", "ben", "30", ...args);
    await ben.waitForLine("is prepared");
    await untilBothVoted(programs, server.connectString);
    await ben.end("SIGKILL");
    await programs.start(server.connectString, "recover").ended;
    expect(balances(programs)).toMatchObject({ ben: 100 });
    const again = programs.start(server.connectString, "account", "ben");
    await again.waitForLine(/which holds 100\. Not decided yet/);
    await again.waitForLine("done; holds 130");
    await anna.waitForLine("done; holds 70");
    expect(balances(programs)).toMatchObject({ anna: 70, ben: 130 });
  }, 120_000);

  it("a transfer completes although the ensemble's leader dies during it", async () => {
    await using ensemble = await startTestEnsemble({ servers: 3 });
    const both = await keepBoth(programs, ensemble.connectString);
    const args = ["--hold", "begun", "--decision-timeout-ms", "600000"];
    const coordinator = programs.start(ensemble.connectString, "transfer", "anna", "ben", "30", ...args);
    for (const account of both) await account.waitForLine("is prepared");
    await untilBothVoted(programs, ensemble.connectString);
    await (await ensemble.leader()).kill();
    await coordinator.end("SIGKILL");
    await programs.start(ensemble.connectString, "recover").ended;
    for (const account of both) await account.waitForLine("done");
    expect(balances(programs)).toEqual({ anna: 70, ben: 130, pending: [] });
  }, 120_000);

  it("only one process at a time keeps an account", async () => {
    await using server = await startTestServer();
    const first = await keep(programs, server.connectString, "anna");
    const second = programs.start(server.connectString, "account", "anna");
    await second.waitForLine("waiting for the lock on");
    expect(second.output).not.toContain("keeping");
    expect(await first.end("SIGTERM")).toMatchObject({ code: 0, problems: "" });
    await second.waitForLine("keeping anna.jsonl");
  }, 120_000);
});

async function keep(programs: Programs, connectString: string, name: string) {
  const account = programs.start(connectString, "account", name);
  await account.waitForLine("keeping");
  return account;
}

async function keepBoth(programs: Programs, connectString: string, other = "ben") {
  return Promise.all([keep(programs, connectString, "anna"), keep(programs, connectString, other)]);
}

/** An account says that it has prepared just before it votes. */
async function untilBothVoted(programs: Programs, connectString: string): Promise<void> {
  for (;;) {
    const { output } = await programs.start(connectString, "list").ended;
    if (output.match(/voted commit/g)?.length === 2) return;
  }
}

/** The balances in the files. They are read from copies, since a process may be writing. */
function balances({ directory }: Programs) {
  for (const name of ["anna", "ben"]) copyFileSync(join(directory, `${name}.jsonl`), join(directory, `${name}.copy`));
  using anna = new Account(join(directory, "anna.copy"), 0);
  using ben = new Account(join(directory, "ben.copy"), 0);
  return { anna: anna.balance, ben: ben.balance, pending: [...anna.pending, ...ben.pending] };
}
