import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { stepsOf } from "./references/transcript.ts";

const PAGES = new URL("../pages/", import.meta.url);
const CASE = new URL("../../../packages/consensus/case-of-five.md", import.meta.url);
const PICTURE = new URL("case-of-five.svg", CASE);
const TRANSCRIPT = new URL("test/transcripts/case-of-five.txt", CASE);
const UPDATE = process.env.UPDATE_TRANSCRIPTS !== undefined;

const pages = readdirSync(PAGES).filter((name) => name.endsWith(".md"));

/** Every link and picture of a page, without what follows `#`. */
function linksOf(text: string): string[] {
  return [...text.matchAll(/\]\(([^)#\s]*)(?:#[^)\s]*)?\)/g)]
    .map(([, link = ""]) => link)
    .filter((link) => link !== "");
}

describe("the pages", () => {
  for (const page of pages) {
    it(`${page} has only links that lead somewhere`, () => {
      const links = linksOf(readFileSync(new URL(page, PAGES), "utf8")).filter((link) => !/^[a-z]+:/.test(link));
      expect(links.filter((link) => !existsSync(new URL(link, PAGES)))).toEqual([]);
    });
  }

  it("mark every command to be run by a test, but those that need what a test has not", () => {
    const needed =
      /git\+file|install-into|systemctl|sudo |docker |helm |kadmin|s3:\/\/|zk:\/\/old|\/var\/lib\/zookeeper|rookery dev/;
    const idle = pages.flatMap((page) =>
      [...readFileSync(new URL(page, PAGES), "utf8").matchAll(/^ *```sh\n([\s\S]*?)```/gm)]
        .filter(([, script = ""]) => !needed.test(script))
        .map(([block]) => `${page}: ${block}`),
    );
    expect(idle).toEqual([]);
  });

  it("are all listed in the index", () => {
    const listed = linksOf(readFileSync(new URL("index.md", PAGES), "utf8"));
    expect(pages.filter((page) => !listed.includes(page))).toEqual(["index.md"]);
  });
});

describe("the case of five", () => {
  const transcript = readFileSync(TRANSCRIPT, "utf8");

  it("explains every step of the transcript, and includes the steps of the first failover", () => {
    const page = readFileSync(CASE, "utf8");
    const steps = Object.keys(stepsOf(transcript));
    expect([...page.matchAll(/^<!-- generated: (\w+) -->$/gm)].map(([, name]) => name)).toEqual(steps.slice(0, 7));
    expect([...page.matchAll(/^## (\d+)\. /gm)].map(([, number]) => `step${number}`)).toEqual(steps);
  });

  it("draws and tells the times of the transcript", () => {
    const timeOf = (line: string): string => {
      const lines = transcript.split("\n");
      const at = lines.findIndex((text) => text.includes(line));
      const timed = lines.slice(0, at + 1).findLast((text) => /^ *\d+\.\d{3} /.test(text));
      return /\d+\.\d{3}/.exec(timed ?? "")?.[0] ?? `there is no "${line}"`;
    };
    const times = new Map([
      ["cut", timeOf('writes "lost"')],
      ["silent", timeOf("5 leaves: the leader is silent")],
      ["leads", timeOf("5 serves clients, leading in epoch 3")],
      ["steps", timeOf("1 leaves: no quorum is heard")],
      ["back", timeOf("1 serves clients, following in epoch 3")],
    ]);
    const picture = readFileSync(PICTURE, "utf8");
    const drawn = picture.replace(/(data-time="(\w+)">)[\d.]+/g, (_, before: string, name: string) => {
      const time = times.get(name) ?? `there is no time ${name}`;
      times.delete(name);
      return `${before}${time}`;
    });
    if (UPDATE) writeFileSync(PICTURE, drawn);
    else expect(picture).toBe(drawn);
    expect([...times.keys()]).toEqual([]);
    const page = readFileSync(CASE, "utf8");
    for (const line of ["5 leaves: the leader is silent", "1 leaves: no quorum is heard"])
      expect(page).toContain(timeOf(line));
  });
});
