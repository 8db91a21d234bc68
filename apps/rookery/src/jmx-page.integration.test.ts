import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { freePorts, useRookery } from "../test/processes.ts";

const PAGE = readFileSync(new URL("../../docs/pages/jmx.md", import.meta.url), "utf8");
const { start } = useRookery();

it("a leader has every metric and command that the page on JMX names", async () => {
  const base = await freePorts();
  await start({
    ROOKERY_MYID: "1",
    ROOKERY_SERVERS: `1=127.0.0.1:${base}:${base + 1};127.0.0.1:${base + 2}`,
    ROOKERY_STANDALONE_ENABLED: "false",
    ROOKERY_ADMIN_SERVER_PORT: `${base + 3}`,
  });
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${base + 3}${path}`)).text();
  const lastCells = PAGE.slice(PAGE.indexOf("## Figures")).match(/[^|\n]+\|$/gm) ?? [];
  const names = [...lastCells.join().matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name);
  expect(names.length).toBeGreaterThan(40);
  const missing = async () => {
    const [metrics, commands] = [await get("/metrics"), await get("/commands")];
    return names.filter((name) => !(name[0] === "/" ? commands.includes(name) : metrics.includes(`# TYPE ${name} `)));
  };
  await expect.poll(missing).toEqual([]);
});
