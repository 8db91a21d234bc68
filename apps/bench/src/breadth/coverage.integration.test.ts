import { readdirSync, readFileSync } from "node:fs";
import { Client } from "@rookery/client";
import { OPERATIONS } from "@rookery/protocol/internal";
import * as recipes from "@rookery/recipes";
import { FOUR_LETTER_WORDS } from "@rookery/server/internal";
import { COMMANDS } from "@rookery/shell/internal";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { describe, expect, it } from "vitest";
import { PARTS } from "./parts.ts";
import type { Row } from "./row.ts";

const LOCAL = "it sends no request";
const ENSEMBLE = "it changes an ensemble, and has no input to scale";
const ENDLESS = "it runs until it is interrupted";
const ABSTRACT = "it is a base or a part of recipes that have rows";
const HELPER = "it only converts a value";

/** The names that no row has as a word. @param excused - Each name that needs none, with the reason. */
function uncovered(names: readonly string[], rows: readonly Row[], excused: Readonly<Record<string, string>> = {}) {
  const words = new Set(rows.flatMap(({ name }) => name.split(/[^\w-]+/)));
  const needless = Object.keys(excused).filter((name) => !names.includes(name));
  return [...names.filter((name) => !words.has(name) && !(name in excused)), ...needless];
}

function each(reason: string, names: string): Record<string, string> {
  return Object.fromEntries(names.split(" ").map((name) => [name, reason]));
}

describe("breadth has a row for", () => {
  it("each operation that a client may send", () => {
    const names = Object.entries(OPERATIONS).flatMap(([name, { kind }]) => (kind === "internal" ? [] : name));
    expect(uncovered(names, [...PARTS.server.rows, ...PARTS.secure.rows], { reconfig: ENSEMBLE })).toEqual([]);
  });

  it("each four-letter word", () => {
    expect(uncovered(FOUR_LETTER_WORDS, PARTS.server.rows)).toEqual([]);
  });

  it("each method of the client", () => {
    // Private methods are in the prototype too, so the public ones are taken from the API report.
    const report = readFileSync(new URL("../../../../packages/client/api/client.api.md", import.meta.url), "utf8");
    const [declaration = ""] = /^export class Client .*?^}/ms.exec(report) ?? [];
    const names = Object.getOwnPropertyNames(Client.prototype).filter((name) => declaration.includes(`    ${name}(`));
    const excused = {
      ...each(LOCAL, "constructor containerAcl detach namespace ref relyOnSession unref updateServers"),
      reconfigure: ENSEMBLE,
    };
    expect(uncovered(names, PARTS.client.rows, excused)).toEqual([]);
  });

  it("each recipe and strategy", () => {
    const exported = Object.entries({ ...recipes, ...recipes.strategies });
    const names = exported.flatMap(([name, value]) =>
      typeof value === "function" && !/Error$/.test(name) ? name : [],
    );
    const excused = {
      ...each(ABSTRACT, "BaseQueue QueueLock ReadLock WriteLock everyNth"),
      ...each(HELPER, "buildUri jsonCodec serviceInstance"),
    };
    expect(uncovered(names, PARTS.recipes.rows, excused)).toEqual([]);
  });

  it("each command of the shell", () => {
    const excused = {
      ...each(LOCAL, "exit help history ls2 printwatches quit redo version"),
      ...each("it is the client's call of that name", "addauth close connect"),
      ...each(ENDLESS, "edit top watch"),
      reconfig: ENSEMBLE,
    };
    const names = COMMANDS.map(({ name }) => name);
    expect(uncovered(names, PARTS.shell.rows, excused)).toEqual([]);
  });

  it("each command of rookery", async () => {
    const help = await outputOf(rookeryCommand(["--help"]));
    const list = help.slice(help.indexOf("Commands:"), help.indexOf("Examples:"));
    const names = [...list.matchAll(/^ {2}([a-z-]+)/gm)].map(([, name]) => name as string);
    const excused = {
      ...each("it prints a fixed text", "completion help settings"),
      ...each(ENSEMBLE, "bootstrap dev drain recover takeover transfer-leadership"),
      compact: "it only asks a server, which works in the background",
    };
    expect(uncovered(names, PARTS.programs.rows, excused)).toEqual([]);
  });
});

it("Java has each row of the client and the recipes that does not say why it is alone", () => {
  const directory = new URL("../../curator/", import.meta.url);
  const sources = readdirSync(directory).map((name) => readFileSync(new URL(name, directory), "utf8"));
  const theirs = [...sources.join("").matchAll(/rows\.put\(\s*"(.*?)"/g)].map(([, name]) => name);
  const ours = [...PARTS.client.rows, ...PARTS.recipes.rows].filter(({ alone }) => alone === undefined);
  expect(theirs.toSorted()).toEqual(ours.map(({ name }) => name).toSorted());
});
