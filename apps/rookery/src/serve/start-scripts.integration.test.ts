import { chmodSync, chownSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { useRookery } from "../../test/processes.ts";

const rookery = useRookery();

it.runIf(process.geteuid?.() === 0)("root runs another user's script as root, also to preview a server", async () => {
  const at = (name: string) => join(rookery.directory, name);
  chmodSync(at(""), 0o755);
  writeFileSync(at("zoo.cfg"), "dataDir=data\nclientPort=0\n");
  writeFileSync(at("java.env"), 'id -u >>"$ZOOCFGDIR/users"');
  writeFileSync(at("users"), "");
  for (const name of ["java.env", "users"]) chownSync(at(name), 54_321, 0);
  rookery.run("serve", "--config=zoo.cfg", "--show-config");
  await rookery.start("--config=zoo.cfg");
  expect(readFileSync(at("users"), "utf8")).toBe("0\n0\n");
});
