import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import type { Launch } from "../agent/stage-file.ts";
import { capacityOf, configPathOf, MAIN_CLASSES, testLoadConfigOf, testLoadLaunchOf, withFlags } from "./launch.ts";

const [MAIN = ""] = MAIN_CLASSES;
const TTL = "-Dzookeeper.extendedTypesEnabled";

function launchOf(flags: readonly string[], variables = {}, parameters = ["conf/zoo.cfg"]): Launch {
  return {
    command: ["java", ...flags, MAIN, ...parameters],
    folder: "/opt",
    variables,
    output: undefined,
    unit: undefined,
  };
}

describe("what ZooKeeper can hold", () => {
  it.each([
    { flags: [], config: "jute.maxbuffer=4000000", bytes: 0xfffff },
    { flags: ["-Djute.maxbuffer=1", "-Djute.maxbuffer=0x400000"], bytes: 0x400000 },
    { flags: ["-Djute.maxbuffer=010"], bytes: 8 },
    { flags: ["-Djute.maxbuffer=4M"], bytes: 0xfffff },
    { flags: [], variables: { JAVA_TOOL_OPTIONS: "-Xmx1g -Djute.maxbuffer=5" }, bytes: 5 },
    { flags: ["-Djute.maxbuffer=6"], variables: { JAVA_TOOL_OPTIONS: "-Djute.maxbuffer=5" }, bytes: 6 },
    { flags: [], variables: { SERVER_JVMFLAGS: "-Djute.maxbuffer=5" }, bytes: 0xfffff },
  ])(
    "ZooKeeper's frame limit is $bytes bytes with $flags $variables $config",
    ({ flags, variables, config = "", bytes }) => {
      expect(capacityOf(launchOf(flags, variables), config).frameBytesMax).toBe(bytes);
    },
  );

  it.each([
    { flags: [], config: "", hasTtl: false },
    { flags: [`${TTL}=TRUE`], config: "", hasTtl: true },
    { flags: [`${TTL}=true`, `${TTL}=false`], config: "", hasTtl: false },
    { flags: [`${TTL}=true`], config: "extendedTypesEnabled=false", hasTtl: false },
    { flags: [], config: "# a comment \\\r\nextendedTypesEnabled : true \r\n", hasTtl: true },
    { flags: [], config: "other=a\\\nextendedTypesEnabled=true", hasTtl: false },
    { flags: [], config: "zookeeper.extendedTypesEnabled=true", hasTtl: false },
  ])("ZooKeeper supports TTL znodes with $flags $config: $hasTtl", ({ flags, config, hasTtl }) => {
    expect(capacityOf(launchOf(flags), config).hasTtl).toBe(hasTtl);
  });

  it("ZooKeeper's limits follow the JVM flags that the operator adds", () => {
    expect(capacityOf(withFlags(launchOf(["-Djute.maxbuffer=1"]), ["-Djute.maxbuffer=2"]), "").frameBytesMax).toBe(2);
  });
});

describe("a test load", () => {
  it("a test load runs without Java agents, whose ports Rookery may hold", () => {
    const agent = "-javaagent:/opt/exporter.jar=7070:rules.yaml";
    const launch = launchOf([agent, "-Xmx1g"], { JAVA_TOOL_OPTIONS: `${agent} -Xss1m` });
    const { command, variables } = testLoadLaunchOf(launch, "/trial/zoo.cfg");
    expect(command).toEqual(["java", "-Xmx1g", expect.stringContaining("checkIntervalMs"), MAIN, "/trial/zoo.cfg"]);
    expect(variables).toEqual({ JAVA_TOOL_OPTIONS: " -Xss1m" });
  });

  it("a test load keeps the JVM's flags, and names no file or port of the real server", () => {
    expect([configPathOf(launchOf([])), configPathOf(launchOf([], {}, ["2181", "/data"]))]).toEqual([
      resolve("/opt/conf/zoo.cfg"),
      undefined,
    ]);
    const { command } = testLoadLaunchOf(launchOf(["-Xmx1g"], {}, ["2181", "/data"]), "/trial/zoo.cfg");
    expect(command).toEqual(["java", "-Xmx1g", expect.stringContaining("checkIntervalMs"), MAIN, "/trial/zoo.cfg"]);
    const real = [
      "dataDir=/real",
      "dataLogDir /real",
      "server.1=real:1:\\\n  2",
      "clientPort=2181",
      "secureClientPort=2181",
      "dynamicConfigFile=/real",
      "metricsProvider.httpPort=2181",
      "digest.enabled=false",
    ];
    const config = testLoadConfigOf(real.join("\n"), "/a b", { host: "127.0.0.1", port: 5 });
    expect(config).not.toMatch(/real|2181|^ +2/m);
    expect(config.split("\n")).toEqual(
      expect.arrayContaining(["dataDir=/a\\u0020b", "clientPort=5", "digest.enabled=false"]),
    );
  });
});
