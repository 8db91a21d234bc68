/** What a server with the data of an older format answers: ClickHouse's operations, and all around `finish_upgrade`. */
import { join } from "node:path";
import {
  CreateFlag,
  createRequest,
  type JuteReader,
  type JuteWriter,
  OPEN_ACL,
  OpCode,
} from "@rookery/protocol/client";
import { Connection, frame } from "@rookery/testkit/client";
import { until } from "@rookery/testkit/process";
import { fourLetterWord } from "@rookery/testkit/server";
import type { Context } from "../context.ts";
import { unpack } from "../data/archive.ts";
import { formatOf } from "../data/make.ts";
import { create } from "../data/tree.ts";
import { RELEASES } from "../releases.ts";
import { AS_SUPER } from "./admin.ts";
import type { Names } from "./names.ts";
import { jsonLines, keysOfWord, Routes } from "./shapes.ts";

export async function extensions(context: Context, names: Names): Promise<void> {
  await unpack(context, { base: join(RELEASES, "ed334a1/data/stopped") });
  const adminPort = await context.ports();
  const admin = new Routes(names, "admin port", adminPort);
  const { port, address, process } = await context.standalone("1", {
    "admin.enableServer": true,
    "admin.serverPort": adminPort,
    "admin.rateLimiterIntervalInMS": 0,
    clickhouseExtensions: true,
    "IPAuthenticationProvider.usexforwardedfor": true,
  });
  const input = "create /a/b/c x\ncreate -p /a/b/c x\nls /a/b\n";
  const [refused, created, listed] = jsonLines(
    (await context.run(["shell", "--server", address, "--json"], { input })).stdout,
  );
  names.add("shell --json create", `without its parents: ${refused?.error?.code}`);
  names.add("shell --json create", `with -p: ${created?.result?.path}, and the parent has ${listed?.result?.children}`);
  const client = await context.client(port);
  await create(client, "/a/ephemeral", "", CreateFlag.EPHEMERAL);
  await clickHouse(context, names, port);

  names.add("word well", await fourLetterWord(port, "well").then((answer) => answer.trim()));
  for (const path of ["members", "clients", "others"]) await admin.record("GET", `/readyz?for=${path}`);
  for (const path of ["/", "/livez", "/readyz", "/metrics", "/commands/ruok"]) await admin.record("OPTIONS", path);
  await admin.record("HEAD", "/commands/ruok");

  await until("srvr to announce the new format", [process], async () =>
    /^Format: /m.test(await fourLetterWord(port, "srvr")),
  );
  const before = await formatOf(port);
  names.add("word srvr", ...keysOfWord(await fourLetterWord(port, "srvr")));
  const { status, stdout } = await context.run(["status", address]);
  names.add("an upgrade", `status ends with ${status}, and has a line ${/^Format:/m.exec(stdout)?.[0]}`);
  const acl = [
    { perms: 31, scheme: "ip", id: "192.0.2.7" },
    { perms: 1, scheme: "world", id: "anyone" },
  ];
  await client.call(OpCode.setACL, { path: "/", acl, version: -1 });
  const credentials = {
    "": AS_SUPER,
    " without credentials": {},
    " by the address that a proxy says": { authorization: "ip", "x-forwarded-for": "192.0.2.1, 192.0.2.7" },
    " by another address": { authorization: "ip" },
  };
  for (const [how, headers] of Object.entries(credentials))
    await admin.record("POST", "/commands/finish_upgrade", { headers, as: `/commands/finish_upgrade${how}` });
  await until("the format to rise", [process], async () => (await formatOf(port)) > before);
}

/** A connection gets these operations by its first request. */
async function clickHouse(context: Context, names: Names, port: number): Promise<void> {
  const section = "ClickHouse's operations";
  const connection = await new Connection(port).open({ waitMs: 60_000 });
  context.defer(() => connection.drop());
  let xid = 0;
  const call = (op: number, write: (out: JuteWriter) => void, read = (_: JuteReader): unknown => "") =>
    new Promise<string>((resolve, reject) => {
      connection.onLost = reject;
      connection.onReply = (_, error, body) => resolve(error === 0 ? `done ${read(body)}` : `error ${error}`);
      connection.write(frame((out) => [fields(++xid, op)(out), write(out)]));
    });
  const firstInt = (body: JuteReader) => body.int();

  await call(OpCode.getData, fields("/keeper/feature_flags", false), (body) => {
    const flags = body.buffer()?.[0] ?? 0;
    names.add(
      section,
      ...[128, 64, 32, 16, 8].filter((bit) => flags & bit).map((bit) => `the feature flags have ${bit}`),
    );
  });
  const calls: [what: string, ...Parameters<typeof call>][] = [
    ["filtered list 0", 500, fields("/a", false, [0]), firstInt],
    ["filtered list 1", 500, fields("/a", false, [1]), firstInt],
    ["filtered list 2", 500, fields("/a", false, [2]), firstInt],
    ["multi-read with exists", OpCode.multiRead, fields(OpCode.exists, false, -1, "/a", false, -1, true, -1), firstInt],
    ["check-not-exists /a", 501, fields("/a", -1)],
    ["check-not-exists /none", 501, fields("/none", -1)],
    [
      "create-if-not-exists /a",
      502,
      (out) => createRequest.encode(out, { path: "/a", data: Buffer.alloc(0), acl: OPEN_ACL, flags: 0 }),
    ],
    ["remove-recursive of at most 1", 503, fields("/a/b", 1)],
    ["remove-recursive of at most 100", 503, fields("/a/b", 100)],
    ["exists after that", OpCode.exists, fields("/a/b", false)],
  ];
  for (const [what, ...request] of calls) names.add(section, `${what}: ${await call(...request)}`);
}

/** Writes strings, ints and booleans. A number in brackets is one byte. */
function fields(...values: readonly (string | number | boolean | [number])[]): (out: JuteWriter) => void {
  return (out) => {
    for (const value of values) {
      if (typeof value === "string") out.string(value);
      else if (typeof value === "number") out.int(value);
      else out.byte(Number(value));
    }
  };
}
