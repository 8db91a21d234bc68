/** How the service proves who it is, and who may use its znodes. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type ConnectOptions, Permission } from "@rookery/client";

const USER = "service";
const OPERATOR = "ops";

/** The files are read for each connection, so a new certificate or password needs no restart. */
export function securedBy(directory: string): ConnectOptions {
  const read = (name: string) => readFile(join(directory, name), "utf8");
  return {
    async tls() {
      const pem = await read(`${USER}.pem`);
      return { ca: await read("ca.pem"), key: pem, cert: pem };
    },
    sasl: async () => ({ user: USER, password: (await read(`${USER}-password`)).trim() }),
    acl: [USER, OPERATOR].map((id) => ({ scheme: "sasl", id, perms: Permission.ALL })),
  };
}
