/** zkCli's commands for the ensemble: config, reconfig. */
import { readFileSync } from "node:fs";
import type { GetResult, Zxid } from "@rookery/client";
import { decodeText, parseProperties } from "@rookery/config/internal/text";
import type { Command } from "../command.ts";
import { Failure } from "../failure.ts";
import { statJson, statLines } from "../stat-text.ts";

export const config: Command = {
  name: "config",
  usage: "[-c] [-w] [-s]",
  summary: "show the ensemble's servers",
  options: { s: { help: "stats" }, w: { help: "watch" }, c: { help: "client connection string" } },
  examples: { config: "", "config -c": "its version, and where clients connect" },
  words: "none",
  async run({ options, zk, watches, line, signal }) {
    const read = (more: object) => zk.getConfig({ ...more, signal });
    const result = options.has("w")
      ? await watches.set("data", "/zookeeper/config", (watch) => read({ watch }))
      : await read({});
    const text = result.isNull === true ? "null" : result.data.toString();
    line(options.has("c") ? clientAddresses(text) : text);
    if (options.has("s")) {
      for (const each of statLines(result.stat)) line(each);
    }
    return configJson(result);
  },
};

/** The configuration's version, a blank, and `host:port` of every server that takes clients. */
function clientAddresses(text: string): string {
  const { entries } = parseProperties(text);
  const version = entries.find(({ key }) => key === "version")?.value ?? "";
  const addresses = entries.flatMap(({ key, value }) => {
    if (!key.startsWith("server.")) return [];
    const address = value.split(";")[1]?.trim();
    if (address === undefined || address === "") return [""];
    return [address.includes(":") ? address : `0.0.0.0:${address}`];
  });
  return `${version} ${addresses.join(",")}`;
}

function configJson({ data, stat }: GetResult): object {
  const { entries } = parseProperties(data.toString());
  const servers = Object.fromEntries(
    entries
      .filter(({ key }) => key.startsWith("server."))
      .map(({ key, value }) => [key.slice("server.".length), value]),
  );
  return { version: entries.find(({ key }) => key === "version")?.value ?? null, servers, stat: statJson(stat) };
}

export const reconfig: Command = {
  name: "reconfig",
  usage:
    "[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | " +
    "[-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]",
  summary: "change which servers belong to the ensemble",
  options: {
    s: { help: "stats" },
    v: { value: "version", help: "required current config version" },
    file: { value: "path", help: "path of config file to parse for membership" },
    members: { value: "servers", help: "comma-separated list of config strings for non-incremental reconfig" },
    add: { value: "servers", help: "comma-separated list of config strings for new servers" },
    remove: { value: "ids", help: "comma-separated list of server IDs to remove" },
  },
  examples: { "reconfig -remove 3": "", "reconfig -add server.4=10.0.0.4:2888:3888;2181": "" },
  words: "none",
  async run({ options, zk, line, signal }) {
    const isWhole = options.has("file") || options.has("members");
    const isStep = options.has("add") || options.has("remove");
    if (!isWhole && !isStep) throw new Failure(`reconfig ${reconfig.usage}`);
    const version = options.get("v");
    if (version !== undefined && !/^[0-9a-f]{1,16}$/i.test(version))
      throw new Failure("-v must be followed by a long (configuration version)", {
        hint: "It is hexadecimal, as the last line of `config` has it.",
      });
    if (isWhole && isStep)
      throw new Failure(
        "Can't use -file or -members together with -add or -remove (mixing incremental and non-incremental modes is not allowed)",
      );
    if (options.has("file") && options.has("members"))
      throw new Failure("Can't use -file and -members together (conflicting non-incremental modes)");
    const file = options.get("file");
    const result = await zk.reconfigure({
      joining: options.get("add")?.toLowerCase(),
      leaving: options.get("remove")?.toLowerCase(),
      members: file === undefined ? options.get("members")?.toLowerCase() : membersOf(file),
      fromConfig: version === undefined ? undefined : (BigInt(`0x${version}`) as Zxid),
      signal,
    });
    line(`Committed new configuration:\n${result.data}`);
    if (options.has("s")) {
      for (const each of statLines(result.stat)) line(each);
    }
    return configJson(result);
  },
};

/** The lines of a configuration file that name the ensemble's members. */
function membersOf(path: string): string {
  let text: string;
  try {
    ({ text } = decodeText(readFileSync(path)));
  } catch (error) {
    throw new Failure(`Error processing ${path}${(error as Error).message}`);
  }
  const { entries, problems } = parseProperties(text);
  const members = entries.filter(({ key }) => key !== "version");
  // A misspelt line would remove its server from the ensemble.
  const stray = members.find(({ key }) => !/^(server|group|weight)\./.test(key));
  const [problem = stray && { ...stray, message: `${stray.key} is not server.N, group.N or weight.N` }] = problems;
  if (problem !== undefined) throw new Failure(`Error processing ${path}, line ${problem.line}: ${problem.message}`);
  const lines = members.map(({ key, value }) => `${key}=${value}`);
  if (lines.length === 0) throw new Failure(`Error processing ${path}: no line begins with server.`);
  return lines.join("\n");
}
