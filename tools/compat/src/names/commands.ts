/** Commands, flags and settings, and the exit codes that need no server. */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { Context } from "../context.ts";
import type { Names } from "./names.ts";

/**
 * The environment variables in which flags for a JVM count, each with a key to try. A later one overrides an earlier
 * one.
 */
const JVM_VARIABLES = Object.entries({
  JAVA_TOOL_OPTIONS: "maxCnxns",
  JDK_JAVA_OPTIONS: "globalOutstandingLimit",
  KAFKA_OPTS: "largeRequestThreshold",
  EXTRA_ARGS: "largeRequestMaxBytes",
  SERVER_JVMFLAGS: "request_throttle_max_requests",
  JVMFLAGS: "connection_throttle_tokens",
  _JAVA_OPTIONS: "throttled_op_wait_time",
});

export async function commands(context: Context, names: Names): Promise<void> {
  await help(context, names);
  await exitCodes(context, names);
  await jvmFlags(context, names);
  await s3(context, names);
  const settings = await context.output(["settings"]);
  for (const [, ...forms] of settings.matchAll(/^\| `([^`]+)`[^<]*<br>`([^` ]+)[^`]*`<br>`([^`]+)`/gm))
    names.add("settings", forms.join(" "));
  names.add("command digest", `says ${await context.output(["digest"], { input: "ann:secret\n" })}`.trim());
  await context.output(["certs", "--dir", "certs", "--client", "ann", "--host", "zk.example.org", "--days", "30"]);
  names.add("command certs", ...readdirSync(context.path("certs")).map((name) => `writes ${name}`));
  for (const name of ["server.cfg", "ann.properties"]) {
    for (const [key] of readFileSync(context.path("certs", name), "utf8").matchAll(/^[^#\n][^=\n]*(?==)/gm))
      names.add("command certs", `${name} has ${key}`);
  }
}

async function help(context: Context, names: Names, ...command: string[]): Promise<void> {
  // These two would take `--help` for an argument.
  const text = await context.output(
    /^(shell|help)$/.test(`${command}`) ? ["help", ...command] : [...command, "--help"],
  );
  const section = ["command", ...command].join(" ");
  for (const [argument] of text.slice(0, text.indexOf("\n\n")).matchAll(/[<[](?!options)\S+[>\]]/g))
    names.add(section, `takes ${argument}`);
  for (const [, short, long, bracket] of text.matchAll(/^ {2}(?:(-\w), )?(--(?!help\b)[\w-]+)(?: ([<[]))?/gm)) {
    // What a value is called may change, but not whether there is one.
    names.add(section, `${long}${bracket === undefined ? "" : bracket === "<" ? " VALUE" : " [VALUE]"}`);
    if (short !== undefined) names.add(section, `${short} for ${long}`);
  }
  if (!/^(|takeover)$/.test(`${command}`)) return;
  for (const [, name = ""] of (/\nCommands:\n(.*?)(\n\n|$)/s.exec(text)?.[1] ?? "").matchAll(/^ {2}(\w[\w-]*)/gm)) {
    names.add("commands", ["rookery", ...command, name].join(" "));
    if (name !== "help") await help(context, names, ...command, name);
  }
}

async function exitCodes(context: Context, names: Names): Promise<void> {
  const closed = await context.ports();
  const taken = await context.ports();
  const other = createServer().listen(taken, "127.0.0.1");
  context.defer(() => other.close());
  await once(other, "listening");
  context.mkdir("zk/version-2");
  context.write(
    "nobody.cfg",
    `dataDir=nobody\nclientPort=${closed}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n`,
  );
  const serve = "serve --admin-enable-server=false";
  const failures = {
    "a command that is not there": "srve",
    "dev with too many servers": "dev --servers=10",
    "serve with a wrong flag": "serve --no-such-flag",
    "serve with a wrong value": "serve --admin-server-port=high",
    "serve on a port that is taken": `${serve} --client-port=${taken} --data-dir=x`,
    "serve on a missing directory": `${serve} --client-port=0 --data-dir=gone --datadir-autocreate=false`,
    "serve on ZooKeeper's data": `${serve} --client-port=0 --data-dir zk`,
    "status without a server": `status 127.0.0.1:${closed}`,
    "shell with a wrong option": "shell --no-such-option ls /",
    "shell with a command that is not there": `shell --server 127.0.0.1:${closed} lss /`,
    "verify of what is not there": "verify nothing",
    "takeover check without settings": "takeover check",
    "takeover check without ZooKeeper": "takeover check -c nobody.cfg",
    "takeover go with a wrong flag": "takeover go --without some -c nobody.cfg",
    "takeover finish --here without a takeover": "takeover finish --here -c nobody.cfg",
    "takeover observe without an id": "takeover observe -c nobody.cfg",
  };
  for (const [what, command] of Object.entries(failures)) {
    const { status, stderr } = await context.run(command.split(" "));
    const explains = stderr !== "" && !what.startsWith("takeover");
    names.add("exit codes", `${what}: ${status}${explains ? ", and standard error says why" : ""}`);
  }
}

async function jvmFlags(context: Context, names: Names): Promise<void> {
  // Each variable sets its own key, and a losing value for the key of the next one.
  const env = JVM_VARIABLES.map(([name, key], at) => {
    const next = JVM_VARIABLES[at + 1]?.[1];
    return [name, `-Xmx1g -Dzookeeper.${key}=7000 ${next === undefined ? "" : `-Dzookeeper.${next}=6000`}`];
  });
  const shown = await context.output(["serve", "--show-config"], { env: Object.fromEntries(env) });
  for (const [at, [name, key]] of JVM_VARIABLES.entries()) {
    if (shown.includes(`\n${key}=7000\n`))
      names.add("flags for a JVM", `count in ${name}${at === 0 ? "" : `, and win over ${JVM_VARIABLES[at - 1]?.[0]}`}`);
  }
  for (const name of ["java.env", "zookeeper-env.sh"]) {
    context.write(`with-${name}/${name}`, 'SIZE=3000000\nexport SERVER_JVMFLAGS="-Djute.maxbuffer=$SIZE"\n');
    const config = context.write(`with-${name}/zoo.cfg`, "tickTime=2000\n");
    if (/^jute.maxbuffer=3000000$/m.test(await context.output(["serve", "--show-config", "--config", config])))
      names.add("flags for a JVM", `count in ${name}`);
  }
}

/** A bucket that refuses everybody. The requests that it gets show which environment variables count. */
async function s3(context: Context, names: Names): Promise<void> {
  const port = await context.ports();
  let requests = "";
  const bucket = createServer(({ url, headers }, response) => {
    requests += `${url} ${headers.authorization}\n`;
    response.writeHead(403).end();
  });
  context.defer(() => bucket.close().closeAllConnections());
  await once(bucket.listen(port, "127.0.0.1"), "listening");
  const env = {
    ...Object.fromEntries(
      Object.keys(process.env).flatMap((name) => (/^AWS_|_proxy$/i.test(name) ? [[name, undefined]] : [])),
    ),
    HOME: context.directory,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "its-region",
    AWS_ACCESS_KEY_ID: "ITSKEY",
    AWS_SECRET_ACCESS_KEY: "none",
  };
  names.add(
    "s3://",
    `a refusal ends with ${(await context.run(["verify", "s3://my-bucket/its-prefix/"], { env })).status}`,
  );
  const signs = {
    AWS_ENDPOINT_URL: "/my-bucket",
    "the prefix": "its-prefix",
    AWS_REGION: "/its-region/s3/",
    AWS_ACCESS_KEY_ID: "Credential=ITSKEY/",
  };
  for (const [what, sign] of Object.entries(signs)) {
    if (requests.includes(sign)) names.add("s3://", `${what} counts`);
  }
}
