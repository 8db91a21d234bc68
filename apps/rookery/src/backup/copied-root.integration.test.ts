/** Who is an operator after the shell has copied a cluster's root. */
import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { STATE_TABLES, startServer } from "@rookery/server";
import { openMemoryEngine } from "@rookery/storage";
import { outputOf } from "@rookery/testkit/process";
import { expect, it, onTestFinished } from "vitest";

const MAIN = fileURLToPath(new URL("../../dist/main.js", import.meta.url));
const SUPER = "addauth digest super:real";
const digestOf = (credentials: string) =>
  `${credentials.split(":")[0]}:${createHash("sha1").update(credentials).digest("base64")}`;

async function start() {
  const engine = openMemoryEngine({ tables: STATE_TABLES });
  const server = await startServer(engine, { clientPort: 0, superDigest: digestOf("super:real") });
  onTestFinished(() => server.stop());
  const address = `127.0.0.1:${server.address.port}`;
  return {
    address,
    shell: (...lines: string[]) =>
      outputOf([process.execPath, MAIN, "shell", "-q", "-server", address], { input: `${lines.join("\n")}\n` }),
    permit: () => server.admin.authorize("digest", "me:invented", "127.0.0.1"),
  };
}

it("a copy of / makes no operator of a client that has claimed the source's root", { timeout: 120_000 }, async () => {
  const [source, target] = await Promise.all([start(), start()]);
  const claim = `setAcl / world:anyone:cdrw,digest:${digestOf("me:invented")}:cdrwa`;
  await source.shell(claim, SUPER, `cp / zk://${target.address}/`);
  expect([source.permit(), target.permit()]).toEqual(["unverified", "unverified"]);
  await target.shell(SUPER, claim);
  expect(target.permit()).toBe("granted");
});
