import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const PROGRAM = `
  import { STATE_TABLES, startServer } from "@rookery/server";
  import { openMemoryEngine } from "@rookery/storage";
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const append = engine.log.append.bind(engine.log);
  engine.log.append = (...args) => new Promise((resolve) => setTimeout(resolve, 50).unref()).then(() => append(...args));
  const server = await startServer(engine, { clientPort: 0, clientPortAddress: "127.0.0.1" });
  await server.stop();
  console.log("started and stopped");
`;

it("the process keeps running while a start waits for its disk, and ends after the stop", () => {
  const options = { cwd: import.meta.dirname, encoding: "utf8", timeout: 30_000 } as const;
  expect(execFileSync(process.execPath, ["--input-type=module", "-e", PROGRAM], options)).toBe("started and stopped\n");
});
