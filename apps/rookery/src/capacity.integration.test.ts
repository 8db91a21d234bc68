/** Checks the server against the figures in apps/docs/pages/capacity.md. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type MultiOperation, OPEN_ACL, OpCode } from "@rookery/protocol/client";
import { stream } from "@rookery/stage/chance";
import { RawClient } from "@rookery/testkit/client";
import { freePort } from "@rookery/testkit/ports";
import { run } from "@rookery/testkit/process";
import { fourLetterWord, rookeryCommand, type Server, startServer } from "@rookery/testkit/server";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it, onTestFinished } from "vitest";

const MANUAL = readFileSync(new URL("../../docs/pages/capacity.md", import.meta.url), "utf8");
const NAME_BYTES = 20;

async function started(): Promise<{ server: Server; admin: string }> {
  const adminPort = await freePort();
  const settings = { "admin.enableServer": true, "admin.serverPort": adminPort, preAllocSize: 4096 };
  const server = await startServer({ directory: testDirectory(), settings });
  onTestFinished(async () => void (await server.kill()));
  return { server, admin: `127.0.0.1:${adminPort}` };
}

/** Resolves when the state has the changes: a stop commits it. */
async function commit(server: Server, operations: readonly MultiOperation[], perMulti: number): Promise<void> {
  const client = await RawClient.open(server.port);
  for (let at = 0; at < operations.length; at += perMulti)
    await client.call(OpCode.multi, { operations: operations.slice(at, at + perMulti) });
  await client.close();
  await server.stop();
  await server.start().serving();
}

function create(path: string, bytes: number): MultiOperation {
  return { type: OpCode.create, request: { path, data: Buffer.alloc(bytes), acl: OPEN_ACL, flags: 0 } };
}

async function metric({ port }: Server, name: string): Promise<number> {
  return Number(new RegExp(`^zk_${name}\t(\\d+)$`, "m").exec(await fourLetterWord(port, "mntr"))?.[1]);
}

describe("the capacity page", { timeout: 300_000 }, () => {
  it("the manual's capacity formula bounds the state for the worst znode sizes and insertion orders", async () => {
    const [, factor, overhead] = (/up to ([\d.]+) × \(data \+ name \+ (\d+) bytes\)/.exec(MANUAL) ?? []).map(Number);
    const { server } = await started();
    const chance = stream(1);
    const ratios: Record<string, number> = {};
    // The worst cases: half-empty leaves, one row in a leaf that two would nearly fill, and values just too large for a
    // leaf or a page.
    const cases = [
      [0, "descending"],
      [1250, "descending"],
      [1900, "random"],
      [4000, "ascending"],
    ] as const;
    // A commit is sorted, and would fill the leaves at the table's end. In front of a later row, they split in halves.
    const parents = [...cases.map(([bytes, order]) => `/${bytes}-${order}`), "/last", "/last/row"];
    await commit(
      server,
      parents.map((path) => create(path, 0)),
      parents.length,
    );
    for (const [bytes, order] of cases) {
      const count = Math.ceil(600_000 / (bytes + 200));
      const numbers = Array.from({ length: count }, (_, at) => at);
      const ordered = { ascending: numbers, descending: numbers.toReversed(), random: chance.shuffled(numbers) }[order];
      const parent = `/${bytes}-${order}`;
      const children = ordered.map((number) => create(`${parent}/${`${number}`.padStart(NAME_BYTES, "0")}`, bytes));
      const before = await metric(server, "state_used_bytes");
      await commit(server, children, Math.ceil(count / 2));
      const used = (await metric(server, "state_used_bytes")) - before;
      ratios[parent] = used / (count * (bytes + NAME_BYTES + (overhead as number)));
    }
    expect(Object.entries(ratios).filter(([, ratio]) => !(ratio > 1 && ratio <= (factor as number)))).toEqual([]);
  });
});

describe("rookery compact", { timeout: 300_000 }, () => {
  it("compact shrinks the state file, needs credentials once the root has an ACL, and continues after a failure", async () => {
    const { server, admin } = await started();
    const paths = Array.from({ length: 20 }, (_, at) => `/${at}`);
    await commit(
      server,
      paths.map((path) => create(path, 200_000)),
      4,
    );
    await commit(
      server,
      paths.slice(1).map((path) => ({ type: OpCode.delete, request: { path, version: -1 } })),
      20,
    );
    for (const name of ["state_free_bytes", "disk_free_bytes", "log_bytes", "sum_dbinittime"])
      expect(await metric(server, name), name).toBeGreaterThan(0);
    const compact = (...words: string[]) => run(rookeryCommand(["compact", ...words]));
    expect(await compact(admin)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^127\.0\.0\.1:\d+: compacted from (3\.[89]|4(\.[1-7])?) MiB to [\d.]+ KiB\n$/),
    });

    const client = await RawClient.open(server.port);
    await client.auth("digest", "ann:secret");
    await client.call(OpCode.setACL, { path: "/", acl: [{ perms: 31, scheme: "auth", id: "" }], version: -1 });
    expect((await client.call(OpCode.getData, { path: "/0", watch: false })).data).toHaveLength(200_000);
    await client.close();
    expect(await compact(admin)).toMatchObject({ code: 1, stderr: expect.stringContaining("Pass --auth-file") });
    const file = join(server.directory, "credentials");
    writeFileSync(file, "ann:secret\n");
    expect(await compact("--auth-file", file, `127.0.0.1:${await freePort()}`, admin)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining(`${admin}: compacted`),
      stderr: expect.stringContaining("ECONNREFUSED"),
    });
    expect(await compact("--auth-file", `${file}.missing`, admin)).toMatchObject({ code: 2 });
  });
});
