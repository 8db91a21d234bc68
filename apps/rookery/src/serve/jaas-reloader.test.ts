import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { configure } from "@rookery/config";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { readIfThere } from "../read-settings.ts";
import { JaasReloader } from "./jaas-reloader.ts";

const section = (name: string, options: string) =>
  `${name} { org.apache.zookeeper.server.auth.DigestLoginModule required ${options}; };\n`;

/** `reload` returns the codes that were logged. Without a text, it deletes the file. */
function reloading(first: string, ...lines: readonly string[]) {
  const path = join(testDirectory(), "jaas.conf");
  writeFileSync(path, first);
  const text = [`java.security.auth.login.config=${path.replaceAll("\\", "/")}`, ...lines].join("\n");
  const outcome = configure({ flags: {}, variables: {}, file: { path: "zoo.cfg", text }, read: readIfThere });
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.problems));
  const logged: { readonly code?: string }[] = [];
  const note = (fields: object) => void logged.push(fields);
  const reloader = new JaasReloader(outcome.configuration.logins, { debug: note, info: note, warn: note, error: note });
  const reload = async (next: string | undefined) => {
    if (next === undefined) rmSync(path);
    else writeFileSync(path, next);
    await reloader.poll();
    await reloader.poll();
    expect(JSON.stringify(logged)).not.toContain("secret");
    return logged.splice(0).map(({ code }) => code);
  };
  return { ...reloader.secrets, path, reload, poll: () => reloader.poll() };
}

const entries = (passwords: ReadonlyMap<string, string> | undefined) => Object.fromEntries(passwords ?? []);

it("a changed JAAS file adds, changes and removes passwords, and an unchanged one logs nothing", async () => {
  const first = section("Server", 'user_app="secret1" user_ben="secret"');
  const { sasl, reload } = reloading(first);
  expect(await reload(first)).toEqual([]);
  expect(await reload(section("Server", 'user_app="secret2" old_password_app="secret1"'))).toEqual(["JAAS_RELOADED"]);
  expect([entries(sasl?.users), entries(sasl?.oldPasswords)]).toEqual([{ app: "secret2" }, { app: "secret1" }]);
  await reload(section("Server", 'user_app="secret2" old_password_app=""'));
  expect(entries(sasl?.oldPasswords)).toEqual({});
  expect(await reload(section("Server", ""))).toEqual(["JAAS_RELOADED"]);
  expect(entries(sasl?.users)).toEqual({});
});

it.skipIf(process.platform === "win32")("a secret is reloaded when Kubernetes swaps the link above it", async () => {
  const { sasl, path, poll } = reloading(section("Server", 'user_app="secret0"'));
  const at = (name: string) => join(dirname(path), name);
  rmSync(path);
  symlinkSync("..data/jaas.conf", path);
  for (const password of ["secret1", "secret2"]) {
    mkdirSync(at(password));
    writeFileSync(at(`${password}/jaas.conf`), section("Server", `user_app="${password}"`));
    symlinkSync(password, at("..data_tmp"));
    renameSync(at("..data_tmp"), at("..data"));
    await poll();
    expect(entries(sasl?.users)).toEqual({ app: password });
  }
});

it("no beginning of a JAAS file takes a user away or shortens a password", async () => {
  const text = section("Server", 'user_app="secret1" user_ben="secret2"');
  const { sasl, reload } = reloading(text);
  for (let length = 0; length < text.length; length++) {
    await reload(text.slice(0, length));
    expect(entries(sasl?.users)).toEqual({ app: "secret1", ben: "secret2" });
  }
});

it.each([
  ["empty", ""],
  ["half written", section("Server", 'user_app="secret2"').slice(0, -6)],
  ["without quotes", section("Server", 'user_app="a" secret2')],
  ["without the section", section("Client", 'user_app="secret2"')],
  ["deleted", undefined],
])("a JAAS file that is %s changes nothing, and causes one warning", async (_, text) => {
  const { sasl, reload } = reloading(section("Server", 'user_app="secret1"'));
  expect(await reload(text)).toEqual(["JAAS_RELOAD_FAILED"]);
  expect(entries(sasl?.users)).toEqual({ app: "secret1" });
  expect(await reload(section("Server", 'user_app="secret3"'))).toEqual(["JAAS_RELOADED"]);
});

it("the passwords between servers are reloaded too, and a first password for clients needs a restart", async () => {
  const file = (password: string, clients = "") =>
    section("Server", clients) +
    section("QuorumServer", `user_peer="${password}"`) +
    section("QuorumLearner", `username="peer" password="${password}"`);
  const members = [1, 2, 3].map((id) => `server.${id}=10.0.0.${id}:2888:3888;2181`);
  const lines = ["myid=1", "quorum.auth.enableSasl=true", "quorum.auth.learnerRequireSasl=true", ...members];
  const { peers, reload } = reloading(file("secret1"), ...lines);
  expect(await reload(file("secret2"))).toEqual(["JAAS_RELOADED"]);
  expect([entries(peers?.server.users), peers?.learner]).toEqual([
    { peer: "secret2" },
    { user: "peer", password: "secret2" },
  ]);
  expect(await reload(file("secret2", 'user_app="secret"'))).toEqual(["JAAS_RELOADED", "JAAS_NEEDS_RESTART"]);
});

it("a JAAS file that never had a section for clients is reloaded, and no beginning of it is", async () => {
  const file = (password: string) =>
    section("QuorumServer", `user_peer="${password}"`) +
    section("QuorumLearner", `username="peer" password="${password}"`);
  const members = [1, 2, 3].map((id) => `server.${id}=10.0.0.${id}:2888:3888;2181`);
  const lines = ["myid=1", "quorum.auth.enableSasl=true", "quorum.auth.learnerRequireSasl=true", ...members];
  const { peers, reload } = reloading(file("secret1"), ...lines);
  const passwords = () => [entries(peers?.server.users), peers?.learner];
  const next = file("secret2").trimEnd();
  for (let length = 0; length < next.length; length++) {
    await reload(next.slice(0, length));
    expect(passwords()).toEqual([{ peer: "secret1" }, { user: "peer", password: "secret1" }]);
  }
  expect(await reload(next)).toEqual(["JAAS_RELOADED"]);
  expect(passwords()).toEqual([{ peer: "secret2" }, { user: "peer", password: "secret2" }]);
  expect(await reload(next + section("Server", 'user_app="secret"'))).toEqual(["JAAS_RELOADED", "JAAS_NEEDS_RESTART"]);
});
