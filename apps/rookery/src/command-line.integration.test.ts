/** What the built command prints and how it ends, without a server. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { buildVersion } from "../build-version.mjs";
import { freePorts, useRookery } from "../test/processes.ts";

const REPOSITORY = fileURLToPath(new URL("../../..", import.meta.url));
const rookery = useRookery();
const { run } = rookery;

describe("rookery", { timeout: 120_000 }, () => {
  it("rookery prints its version and its help", () => {
    expect(run("--version")).toMatchObject({ code: 0, out: `${buildVersion(REPOSITORY)}\n` });
    expect(run("--help").out).toContain("rookery serve --config zoo.cfg");
    expect(run("help", "serve").out).toContain("--tick-time <ms>");
    expect(run("serve", "--help")).toMatchObject({ code: 0, problem: "" });
  });

  it("the help groups the commands within one block, from which scripts read their names", () => {
    const [block = ""] = run("--help").out.split("\nCommands:\n")[1]?.split("\n\n") ?? [];
    const outline = block.replace(/^( {2}[\w-]+) .*/gm, "$1");
    expect(outline).toMatch(/^ Run a server:\n {2}serve\n {2}dev\n Operate:\n/);
    expect(outline).toMatch(/\n Other:\n {2}digest\n {2}certs\n {2}settings\n {2}completion\n {2}help$/);
    expect(run("takeover", "--help").out).toContain("\nCommands:\n  ");
  });

  it("rookery exits with 2 for an unknown command, flag or argument", () => {
    expect(run("srve")).toMatchObject({ code: 2, problem: expect.stringContaining("Did you mean serve?") });
    expect(run("serve", "--tick-tim=1")).toMatchObject({ code: 2, problem: expect.stringContaining("--tick-time") });
    expect(run("serve", "zoo.cfg")).toMatchObject({ code: 2, problem: expect.stringContaining("--config zoo.cfg") });
    expect(run("completion", "csh")).toMatchObject({ code: 2, problem: expect.stringContaining("bash, zsh, fish") });
  });

  it("takeover check warns of Kerberos rules that reject clients whom ZooKeeper admits", async () => {
    const jaas = join(rookery.directory, "jaas.conf");
    const config = join(rookery.directory, "zoo.cfg");
    const module = 'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="k" principal="z/h@R"';
    writeFileSync(jaas, `Server { ${module}; };`);
    const lines = [
      "dataDir=data",
      `clientPort=${await freePorts()}`,
      "clientPortAddress=127.0.0.1",
      `java.security.auth.login.config=${jaas}`,
      "java.security.krb5.conf=absent",
    ];
    const checked = (rules: string) => {
      writeFileSync(config, [...lines, `security.auth_to_local=${rules}`].join("\n"));
      return run("takeover", "check", "--config", config);
    };
    expect(checked("RULE:[1:$1](svc-.*)").out).toMatch(/^note .*append the rule DEFAULT$/m);
    const problem = expect.stringContaining("No server serves");
    expect(checked("RULE:[1:$1](svc-.*) DEFAULT")).toMatchObject({ out: "", problem });
  });

  it("the completion scripts are valid in their shells", () => {
    for (const shell of ["bash", "zsh", "fish"]) {
      const { code, out } = run("completion", shell);
      expect(code).toBe(0);
      expect(out).toContain("tick-time");
      if (commandExists(shell)) expect(spawnSync(shell, ["-n"], { input: out }).stderr.toString()).toBe("");
    }
  });

  it("bash completes commands, flags and values", () => {
    const { out } = run("completion", "bash");
    const complete = (...words: string[]) => {
      const script = `${out}
        COMP_WORDS=(${words.map((word) => `'${word}'`).join(" ")}); COMP_CWORD=${words.length - 1}; _rookery
        echo "\${COMPREPLY[@]}"`;
      return spawnSync("bash", ["-c", script]).stdout.toString().trim();
    };
    expect(complete("rookery", "se")).toBe("serve settings");
    expect(complete("rookery", "serve", "--tick")).toBe("--tick-time");
    expect(complete("rookery", "serve", "--log-level", "w")).toBe("warn");
    expect(complete("rookery", "completion", "z")).toBe("zsh");
    expect(complete("rookery", "serve", "--serv")).toBe("--server");
    expect(complete("rookery", "serve", "--peer-type", "o")).toBe("observer");
    expect(complete("rookery", "dev", "--f")).toBe("--fresh");
  });
});

function commandExists(name: string): boolean {
  return spawnSync("sh", ["-c", `command -v ${name}`]).status === 0;
}
