import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import type { Launch } from "../agent/stage-file.ts";
import { missingFiles, withInstalledJava } from "./installation.ts";
import { MAIN_CLASSES } from "./launch.ts";

/** A host on which only these files exist. ZooKeeper was started from `java-1`. */
function installed(files: readonly string[], calledAs = "java", classPath = "lib/zookeeper-1.jar") {
  const home = testDirectory();
  for (const file of ["zoo.cfg", ...files].map((name) => join(home, name))) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, "");
  }
  const launch: Launch = {
    command: [join(home, "java-1/java"), "-cp", `never.jar:${classPath}`, MAIN_CLASSES[0] as string, "zoo.cfg"],
    calledAs,
    folder: home,
    variables: { PATH: `${join(home, "sbin")}:${join(home, "bin")}` },
    output: undefined,
    unit: undefined,
  };
  const relative = (path: string) => path.slice(home.length + 1);
  return {
    java: relative(withInstalledJava(launch).command[0] as string),
    missing: missingFiles(launch, [join(home, "lib/zookeeper-1.jar"), join(home, "log.1")]).map(relative),
  };
}

// A takeover reads the command line from /proc, so it never has the form of Windows.
describe.skipIf(process.platform === "win32")("ZooKeeper's command line after a package update", () => {
  const JAR = "lib/zookeeper-1.jar";

  it("a launch keeps the JVM that ran, as long as it exists", () => {
    expect(installed(["java-1/java", "bin/java", JAR])).toEqual({ java: "java-1/java", missing: [] });
  });

  it("a launch whose JVM is gone gets the one to which its name resolves now", () => {
    expect(installed(["bin/java", JAR])).toEqual({ java: "bin/java", missing: [] });
    expect(installed(["current/java", "bin/java", JAR], "current/java").java).toBe("current/java");
  });

  it("a removed JVM that was called by its versioned path is reported as missing", () => {
    expect(installed(["bin/java", JAR], "java-1/java").missing).toEqual(["java-1/java"]);
  });

  it("a removed jar is reported as missing, unless a wildcard finds another version", () => {
    const updated = ["bin/java", "lib/zookeeper-2.jar"];
    expect(installed(updated).missing).toEqual([JAR]);
    expect(installed(updated, "java", "lib/*").missing).toEqual([]);
    expect(installed(["bin/java"], "java", "lib/*").missing).toEqual(["lib"]);
  });
});
