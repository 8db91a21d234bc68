import { run } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";
import { useRookery } from "../../test/processes.ts";

const rookery = useRookery();

it("a script continues after a failure, and ends at a refused line, which it names", async () => {
  const { port } = await rookery.start("--client-port=0", "--admin-enable-server=false");
  const input = ["get /none", "create /a old", 'set /a {"pool": 10}', "delete /a", "quit"].join("\n");
  const shell = ["shell", "-q", "-server", `127.0.0.1:${port}`];
  const { code, stderr } = await run(rookeryCommand(shell), { input });
  expect([code, stderr]).toEqual([1, expect.stringMatching(/Too many arguments.*\nLine 3 is refused/)]);
  expect(rookery.run(...shell, "get", "/a").out).toBe("old\n");
});
