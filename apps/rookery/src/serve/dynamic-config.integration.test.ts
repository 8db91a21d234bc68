import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@rookery/client";
import { expect, it } from "vitest";
import { ask, freePorts, useRookery } from "../../test/processes.ts";

const at = useRookery();

it("a reconfig is written to the files, and the server starts from them", { timeout: 120_000 }, async () => {
  const base = await freePorts();
  const path = join(at.directory, "zoo.cfg");
  const own = `server.1=127.0.0.1:${base + 1}:${base + 2}:participant;127.0.0.1:${base}\n`;
  const added = `server.2=127.0.0.1:${base + 4}:${base + 5}:observer;127.0.0.1:${base + 3}`;
  const original = `dataDir=data\nmyid=1\nreconfigEnabled=true\nstandaloneEnabled=false\nskipACL=yes\nforceSync=no\n${own}`;
  writeFileSync(path, original, { mode: 0o640 });
  const first = await at.start("--config=zoo.cfg");
  await using zk = await connect(`127.0.0.1:${base}`);
  await zk.reconfigure({ joining: added });
  const named = () => /^dynamicConfigFile=(.*\.dynamic\.[\da-f]+)$/m.exec(readFileSync(path, "utf8"))?.[1];
  await expect.poll(named).toBeDefined();
  expect(readFileSync(`${named()}`, "utf8")).toBe(`${own}${added}\n`);
  expect([readFileSync(`${path}.bak`, "utf8"), statSync(path).mode & 0o777]).toEqual([original, 0o640]);
  const older = `${named()}`;
  const moved = `server.2=127.0.0.1:${base + 6}:${base + 7}:observer;127.0.0.1:${base + 3}`;
  await zk.reconfigure({ joining: moved });
  await expect.poll(named, { timeout: 30_000 }).not.toBe(older);
  const texts = [older, `${named()}`].map((file) => readFileSync(file, "utf8"));
  expect(texts).toEqual([`${own}${added}\n`, `${own}${moved}\n`]);
  expect(first.problems()).toContain("forceSync=no: writes are acknowledged before they are on the disk");
  await zk.create("/kept");
  first.child.kill("SIGKILL");
  await first.ended;
  await at.start("--config=zoo.cfg");
  await using again = await connect(`127.0.0.1:${base}`);
  expect(await again.exists("/kept")).toBeDefined();
});

it.each([
  { source: "its file", isRefused: false },
  { source: "a flag", isRefused: true },
])("one server whose line is in $source grows only if its next start has the new lines", async ({ isRefused }) => {
  const base = await freePorts();
  const line = (sid: number) => `${sid}=127.0.0.1:${base + sid}:${base + 2 + sid};127.0.0.1:${base + 4 + sid}`;
  const settings = "reconfigEnabled=true\nstandaloneEnabled=false\nskipACL=yes\n";
  writeFileSync(join(at.directory, "one.cfg"), isRefused ? settings : `${settings}server.${line(1)}\n`);
  writeFileSync(join(at.directory, "two.cfg"), `${settings}server.${line(1)}\nserver.${line(2)}\n`);
  const flags = isRefused ? [`--server=${line(1)}`] : [];
  const first = await at.start("--config=one.cfg", "--myid=1", "--data-dir=one", ...flags);
  await using zk = await connect(`127.0.0.1:${base + 5}`);
  await at.start("--config=two.cfg", "--myid=2", "--data-dir=two");
  await expect.poll(() => ask(base + 6, "srvr")).toContain("Mode: observer");
  const growing = zk.reconfigure({ joining: `server.${line(2)}` });
  if (!isRefused) return void (await growing);
  await expect(growing).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
  await expect.poll(() => first.problems()).toMatch(/server 1 would bootstrap a second ensemble.*db\.autocreate=false/);
});
