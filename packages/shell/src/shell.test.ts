/** The shell's commands against a real server, and how it parses lines and options and reports mistakes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { startTestServer, type TestServer } from "@rookery/server/testing";
import { testDirectory } from "@rookery/testkit/vitest";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openShell } from "../test/shell.ts";
import { parseArguments } from "./arguments.ts";
import { complete } from "./complete.ts";
import { splitLine } from "./words.ts";

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  await using heard = openShell(server.connectString);
  await heard.outputOf(
    "create /app hello",
    'create "/app/two words" x',
    "create /app/two 10.0.0.1",
    "create /app/two/deep x",
  );
});
afterAll(() => server.stop());

it("`children` prints a part of a list, one name per line", async () => {
  await using heard = openShell(server.connectString);
  expect(await heard.outputOf("children /app")).toBe("two\ntwo words\n");
  expect(await heard.outputOf("children --limit 1 /app", "children --after two /app")).toBe("two\ntwo words\n");
  expect(await heard.outputOf("children --limit 0 /app")).toContain("it must be a positive whole number");
});

it("`limits` shows the limits to everybody, and lets super change them", async () => {
  await using own = await startTestServer({ superPassword: "test" });
  await using heard = openShell(own.connectString);
  const set = "limits set chroot:/app watches=5 bytesPerSecond=1k";
  expect(await heard.outputOf(set, "limits")).toBe(
    "Insufficient permission : /zookeeper/config/limits\nNo limits are set.\n",
  );
  expect(await heard.outputOf("addauth digest super:test", set)).toBe("chroot:/app watches=5 bytesPerSecond=1024\n");
  expect(await heard.outputOf("limits set chroot:/app watch=5")).toContain("has no limit");
  expect(await heard.outputOf("limits remove chroot:/app watches", "limits remove chroot:/app")).toBe(
    "chroot:/app bytesPerSecond=1024\nNo limits are set.\n",
  );
});

describe("a line", () => {
  it("a command line is split at spaces, except within quotes", async () => {
    await using heard = openShell(server.connectString);
    expect(await heard.outputOf("create '/line one' \"it's here\"", 'get "/line one"', "delete '/line one'")).toBe(
      "Created /line one\nit's here\n",
    );
  });

  it.each([
    ['set /app {"pool": 10}', "Too many arguments"],
    ["set /app x 7", "Too many arguments"],
    ["delete /app/two/deep 7", "Too many arguments"],
    ["deleteall /app/two words", "Too many arguments"],
    ["addauth digest ann:two words", "Too many arguments"],
    ["close now", "Too many arguments"],
    ["get /app/two words", 'Only "true" or "watch"'],
    ['set /app "open', "must close at its end"],
    ['create "/new"data', "must close at its end"],
    ['set /app "{\\"a\\":1}"', "must close at its end"],
    ["set -v 0 -v 7 /app x", "has two values"],
    ["limits set address:10.0.0.7 requestsPerSecond=5 requestsPerSecond=50", "has two values"],
    ["version 1", "Too many arguments"],
    ["create /new x world:anyone", "does not have the form"],
    ["create /new two words", "does not have the form"],
    ["create /new x world:anyone:READ", "Unknown perm type: R"],
    ["setAcl /app world:anyone:r,digest:ann", "does not have the form"],
    ["printwatches yes", "on|off"],
    ["set /app caf\ufffd", "not UTF-8"],
    ["s\0e\0t\0", "not UTF-8"],
  ])("the line %j is refused, and changes nothing", async (line, message) => {
    await using heard = openShell(server.connectString);
    const state = () => heard.outputOf("ls -R /", "get -s /app");
    const before = await state();
    expect([await heard.shell.execute(line), heard.shell.exitCode]).toEqual([false, 1]);
    expect(heard.err).toContain(message);
    expect(await state()).toBe(before);
  });

  it("zkCli's optional arguments work, and so does --json as data", async () => {
    await using heard = openShell(server.connectString);
    for (const line of ["create /opt x world:anyone:cdrwa", "ls /opt true", "get /opt watch", "stat /opt true"])
      expect([await heard.shell.execute(line), heard.shell.exitCode], line).toEqual([true, 0]);
    expect(await heard.outputOf("printwatches off", "set /opt -- --json", "get /opt", "delete /opt")).toBe("--json\n");
  });

  it("a comment is an unknown command, whatever it contains", async () => {
    await using heard = openShell(server.connectString);
    expect([await heard.shell.execute('# "caf\ufffd'), heard.shell.exitCode]).toEqual([true, 127]);
  });

  it("reconfig refuses a file with a misspelt line, which would remove a server", async () => {
    await using heard = openShell(server.connectString);
    const file = join(testDirectory(), "members");
    writeFileSync(file, "server.1=a:2888:3888\nsever.2=b:2888:3888\nversion=1");
    expect(await heard.outputOf(`reconfig -file "${file}"`)).toContain("line 2: sever.2 is not server.N");
  });

  it("cp restores data that has the character U+FFFD itself", async () => {
    await using heard = openShell(server.connectString);
    const file = join(testDirectory(), "tree.json");
    await heard.outputOf("create /odd", "set -b /odd 77+9", `cp /odd "${file}"`, "delete /odd", `cp "${file}" /odd`);
    expect(await heard.outputOf("get -b /odd", "delete /odd")).toBe("77+9\n");
  });

  it("setquota completes a quota whose count was interrupted", async () => {
    await using heard = openShell(server.connectString);
    const usage = "/zookeeper/quota/counted/zookeeper_stats";
    await heard.outputOf("create /counted 123", "setquota -N 5 /counted", `delete ${usage}`, "setquota -N 5 /counted");
    expect(await heard.outputOf(`get ${usage}`, "delquota /counted", "delete /counted")).toBe("count=1,bytes=3\n");
  });

  it("an invalid quota fails", async () => {
    await using heard = openShell(server.connectString);
    await heard.outputOf("setquota -B 10k /app");
    expect(heard.shell.exitCode).toBe(1);
  });

  it("an unknown command exits with 127, and a terminal gets the nearest command's name", async () => {
    await using person = openShell(server.connectString, {}, true);
    expect(await person.outputOf("getacl /")).toContain("Did you mean `getAcl`?");
    expect(await person.outputOf("fnd /")).toContain("Did you mean `find`?");
    expect(person.shell.exitCode).toBe(127);
    await using script = openShell(server.connectString);
    expect(await script.outputOf("crate /x")).toBe("Command not found: Command not found crate\n");
  });

  it("JSON output has one shape for every command, also for failures", async () => {
    await using heard = openShell(server.connectString);
    const said = await heard.outputOf("get /app --json", "get /nope --json", "ls -R /app/two --json");
    expect(
      said
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { command: "get", ok: true, result: { path: "/app", data: "hello", stat: { version: 0 } } },
      { command: "get", ok: false, error: { code: "NO_NODE", path: "/nope" } },
      { command: "ls", item: { path: "/app/two" } },
      { command: "ls", item: { path: "/app/two/deep" } },
      { command: "ls", ok: true, result: { count: 2 } },
    ]);
  });

  it("a command can be run again by its history number", async () => {
    await using heard = openShell(server.connectString);
    expect(await heard.outputOf("ls /app/two", "redo 0", "history")).toBe(
      "[deep]\n[deep]\n0 - ls /app/two\n1 - ls /app/two\n2 - history\n",
    );
  });
});

it("every command has a summary, its own example, and help", async () => {
  await using heard = openShell(server.connectString);
  for (const { name, summary, examples, options, argumentsMin = 0, argumentsMax = argumentsMin } of heard.shell
    .commands) {
    expect(summary, name).not.toBe("");
    for (const example of Object.keys(examples)) expect(example.split(" ")[0]).toBe(name);
    for (const example of Object.keys(examples)) {
      const { words } = parseArguments(
        options,
        splitLine(example)
          .slice(1)
          .filter((word) => word !== "--json"),
      );
      expect(words.length, example).toBeLessThanOrEqual(argumentsMax);
    }
    expect(await heard.outputOf(`help ${name}`)).toContain(summary);
  }
});

it("create makes missing ancestors on request, and names them otherwise", async () => {
  await using heard = openShell(server.connectString);
  expect(await heard.outputOf("create /app/new/deep/er x")).toBe("Node does not exist: /app/new\n");
  expect(await heard.outputOf("create /nowhere/near x --json")).toContain('"path":"/nowhere"');
  expect(await heard.outputOf("create -p /app/new/deep/er x", "get /app/new/deep/er")).toBe(
    "Created /app/new/deep/er\nx\n",
  );
  expect(await heard.outputOf("create -s -p /app/new/members/m- x")).toMatch(
    /^Created \/app\/new\/members\/m-\d{10}\n$/,
  );
  expect(await heard.outputOf("deleteall /app/new")).toBe("");
  await using below = openShell(`${server.connectString}/missing/root`, {}, true);
  expect(await below.outputOf("create /a x")).toMatch(/Node does not exist: \/\n.*create -p/);
});

it("the shell escapes control characters on a terminal", async () => {
  await using heard = openShell(server.connectString, {}, true);
  await heard.shell.run(["create", "/steer", "\u001b]0;title\u0007 \u009b2J \u202e ok 漢字"]);
  expect(await heard.outputOf("get /steer")).toBe("\\x1b]0;title\\x07 \\x9b2J \\u202e ok 漢字\n");
  await heard.outputOf("delete /steer");
});

it("the shell reports an unreachable server, and what to do", async () => {
  await using heard = openShell("127.0.0.1:1", {}, true);
  expect(await heard.outputOf("ls /")).toMatch(/KeeperErrorCode = ConnectionLoss for \/\n.*ECONNREFUSED.*-server/s);
  expect(heard.shell.exitCode).toBe(1);
});

it("an interrupt stops the command, and not the shell", async () => {
  await using heard = openShell(server.connectString);
  const watching = heard.outputOf("watch -r /app");
  await using other = openShell(server.connectString);
  // The watch may not be set yet, so change the znode until the event is seen.
  while (!heard.out.includes("changed")) await other.outputOf("set /app hello");
  expect(heard.shell.interrupt()).toBe(true);
  await watching;
  expect(heard.shell.exitCode).toBe(130);
  expect(await heard.outputOf("get /app")).toBe("hello\n");
});

describe("Tab", () => {
  it.each([
    ["gr", ["grep "]],
    ["get /a", ["/app"]],
    ["get /app/", ["/app/two"]],
    ["get /app/two", ["/app/two", "/app/two words"]],
    ['get "/app/two ', ['"/app/two words"']],
    ["get /app/two/", ["/app/two/deep"]],
    ["ls -", ["-?", "-s", "-w", "-R", "--json"]],
    ["addWatch -m PERSISTENT_", ["PERSISTENT_RECURSIVE"]],
    ["help hi", ["history"]],
    ["version ", []],
  ])("Tab completes %o", async (line, expected) => {
    await using heard = openShell(server.connectString);
    await heard.shell.connected();
    const [offered] = await complete(line, heard.shell.commands, heard.shell.client);
    expect(offered.map((each) => each.trimEnd())).toEqual(expected.map((each) => each.trimEnd()));
  });
});

describe("looking through a subtree", () => {
  it("tree, find, grep and du draw, search and sum up a subtree", async () => {
    await using heard = openShell(server.connectString);
    expect(await heard.outputOf("tree /app")).toBe("/app\n├── two\n│   └── deep\n└── two words\n");
    expect(await heard.outputOf("tree -d 1 /app")).toBe("/app\n├── two  (1 below)\n└── two words\n");
    expect(await heard.outputOf("find /app -name 'two*'")).toBe("/app/two\n/app/two words\n");
    expect(await heard.outputOf("find /app -size +4")).toBe("/app\n/app/two\n");
    expect(await heard.outputOf("find /app -older 1d")).toBe("");
    expect(await heard.outputOf("grep -F 10.0")).toBe("/app/two:10.0.0.1\n");
    expect((await heard.outputOf("du /app")).split("\n")[1]).toMatch(/^ +17 B +2 znodes +\/app\/two$/);
  });

  it("du ranks a long list of empty children above a znode with less data, and counts a name's bytes", async () => {
    await using heard = openShell(server.connectString);
    const children = Array.from({ length: 10 }, (_, n) => `create /sizes/list/${"é".repeat(20)}${n}`);
    await heard.outputOf("create /sizes", `create /sizes/data ${"x".repeat(300)}`, "create /sizes/list", ...children);
    expect((await heard.outputOf("du /sizes")).split("\n").map((line) => line.trim().split(/ +/).join(" "))).toEqual([
      "766 B 13 znodes /sizes",
      "450 B 11 znodes /sizes/list",
      "300 B 1 znodes /sizes/data",
      "",
    ]);
    await heard.outputOf("deleteall /sizes");
  });

  it("a subtree command reports what an ACL hides, and continues", async () => {
    await using heard = openShell(server.connectString);
    await heard.outputOf("create /hidden x digest:ann:x:r", "create /hides x", "create /hides/a x digest:ann:x:r");
    const said = await heard.outputOf("find /hides");
    expect(said).toBe("/hides\nInsufficient permission : /hides/a\n/hides/a\n");
    expect(heard.shell.exitCode).toBe(1);
  });
});
