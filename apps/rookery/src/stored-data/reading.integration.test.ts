/**
 * Commands that read the directory of a stopped server leave every byte of it as it is. `tools/compat` has directories
 * of earlier releases for the same.
 */

import { cp, lstat, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Writable } from "node:stream";
import { connect } from "@rookery/client";
import { type RunningServer, STATE_TABLES, startServer } from "@rookery/server";
import { openLmdbEngine } from "@rookery/storage-lmdb";
import { ENSEMBLE_DEFAULTS } from "@rookery/testkit/ensemble-options";
import { reservePorts } from "@rookery/testkit/ports";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { verify } from "../backup/restore.ts";
import { log } from "../inspect/log.ts";
import { state } from "../inspect/state.ts";
import { exportData } from "../zookeeper-data/export.ts";
import { openSource, readStopped } from "./source.ts";

let work: string;
let running: RunningServer | undefined;

beforeEach(() => {
  work = testDirectory();
});

afterEach(async () => {
  await running?.stop();
});

/** Everything that a write could change. */
async function contents(of: string): Promise<string[]> {
  const found: string[] = [];
  for (const name of (await readdir(of, { recursive: true })).sort()) {
    const { mtimeMs, ctimeMs, mode, ino, size } = await lstat(join(of, name));
    const bytes = await readFile(join(of, name)).catch(() => Buffer.alloc(0));
    found.push(`${name} ${mtimeMs} ${ctimeMs} ${mode} ${ino} ${size} ${bytes.toString("base64")}`);
  }
  return found;
}

async function consume(lines: AsyncIterable<unknown>): Promise<void> {
  for await (const _line of lines);
}

const said: string[] = [];
const output = new Writable({
  write(lines, _encoding, done) {
    said.push(...`${lines}`.trimEnd().split("\n"));
    done();
  },
});

const COMMANDS: { readonly [name: string]: (directory: string) => Promise<unknown> } = {
  state: (source) => state({ source, path: "/", json: false, largest: undefined, depth: 1 }, output),
  log: (directory) =>
    consume(
      log(
        directory,
        {
          path: undefined,
          session: undefined,
          fromZxid: undefined,
          toZxid: undefined,
          fromMs: undefined,
          toMs: undefined,
        },
        false,
      ),
    ),
  verify: (directory) => verify(directory, (line) => said.push(line)),
  export: (directory) => exportData({ directory, logDirectory: undefined, target: join(work, "exported") }),
  backup: async (directory) => {
    const { bytes, close } = await openSource({ directory }, undefined);
    await consume(bytes);
    await close();
  },
};

/**
 * The only initial member of an ensemble to which clients have added another server. That change is only in the log.
 */
async function reconfigured(directory: string): Promise<void> {
  const { ports, release } = await reservePorts(3);
  onTestFinished(release);
  const [peerPort = 0, otherPort = 0, clientPort = 0] = ports;
  const member = (sid: number, port: number) =>
    ({ sid, host: "127.0.0.1", peerPort: port, electionPort: port, weight: 1, group: 0 }) as const;
  const engine = await openLmdbEngine({ directory, tables: STATE_TABLES, sid: 1, segmentBytes: 65_536 });
  running = await startServer(engine, {
    clientPort,
    tickTimeMs: 500,
    reconfigEnabled: true,
    skipAcl: true,
    ensemble: {
      sid: 1,
      members: [{ ...member(1, peerPort), role: "participant", clientHost: "127.0.0.1", clientPort }],
      ...ENSEMBLE_DEFAULTS,
      standaloneEnabled: false,
    },
  });
  const zk = await connect(`127.0.0.1:${clientPort}`);
  await zk.create("/before");
  await running.commit();
  await zk.reconfigure({ joining: `server.2=127.0.0.1:${otherPort}:${otherPort}:observer;127.0.0.1:1` });
  await zk.create("/after");
  // As if the machine had died now. A temporary file may be renamed during the copy.
  const filter = async (path: string) => !/\.(tmp|unused)$/.test(path) && !(await lstat(path)).isSocket();
  await cp(directory, join(work, "copy"), { recursive: true, filter });
  await zk.close();
  await running.stop();
  running = undefined;
}

// kills mutation: replay-membership
it("reading a directory whose log ends in a reconfig uses the new members, and changes no file", async () => {
  await reconfigured(join(work, "data"));
  for (const directory of [join(work, "copy"), join(work, "data")]) {
    const before = await contents(directory);
    for (const [name, command] of Object.entries(COMMANDS)) {
      await command(directory);
      expect(await contents(directory), name).toEqual(before);
      await rm(join(work, "exported"), { recursive: true, force: true });
    }
    expect(said.splice(0).join()).toContain("/after ");
    await using engine = await readStopped(directory);
    const members = engine.state.get(STATE_TABLES.indexOf("meta"), Buffer.from("members"));
    expect(Buffer.from(members ?? []).toString("latin1")).toContain("server.2=");
  }
});

// kills mutation: verify-reports-repairs
it.each([
  ["state/data.mdb", "before", /the state in .* is corrupt. The log has every entry/],
  ["meta", "acceptedEpoch", /one of the two copies in .*meta is corrupt/],
])("verify reports a changed byte in %s, although a start would repair it", async (name, text, message) => {
  const directory = join(work, "data");
  await reconfigured(directory);
  const bytes = await readFile(join(directory, name));
  // LMDB also has outdated copies of a record. The meta record's second copy must stay intact.
  for (let at = bytes.indexOf(text); at >= 0; at = name === "meta" ? -1 : bytes.indexOf(text))
    bytes.write("x", at + text.length - 1);
  await writeFile(join(directory, name), bytes);
  await expect(verify(directory, () => {})).rejects.toThrow(message);
  await COMMANDS.backup?.(directory);
});
