/** The program of secure-node-service.md, on a server that requires a certificate and a password. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect, Permission } from "@rookery/client";
import { freePort } from "@rookery/testkit/ports";
import { outputOf } from "@rookery/testkit/process";
import { rookeryCommand, Server } from "@rookery/testkit/server";
import { expect, it, onTestFinished } from "vitest";

const page = readFileSync(new URL("../pages/secure-node-service.md", import.meta.url), "utf8");

it("the secured service leaves no znode that another user may read", async () => {
  const server = new Server(await freePort());
  onTestFinished(() => server.discard());
  const file = (name: string) => join(server.directory, "certs", name);
  await outputOf(rookeryCommand(["certs", "--dir", file(""), "--client", "shop", "--client", "ops"]));
  writeFileSync(file("jaas.conf"), /^Server \{.*?^\};/ms.exec(page)?.[0] ?? "");
  writeFileSync(file("password"), "first-secret\n");
  server.configure({
    clientPort: undefined,
    secureClientPort: server.port,
    secureClientPortAddress: "127.0.0.1",
    "ssl.keyStore.location": file("server.pem"),
    "ssl.trustStore.location": file("ca.pem"),
    "java.security.auth.login.config": file("jaas.conf"),
    sessionRequireClientSASLAuth: true,
  });
  server.start();
  const pem = readFileSync(file("ops.pem"));
  await using ops = await connect(server.address, {
    tls: { ca: readFileSync(file("ca.pem")), key: pem, cert: pem },
    sasl: { user: "ops", password: "operator-secret" },
    connectTimeoutMs: 100_000,
  });
  const acl = ["shop", "ops"].map((id) => ({ scheme: "sasl", id, perms: Permission.ALL }));
  await ops.create("/shop", "", { acl });

  const [, code = ""] = /```js\n([\s\S]*?)```/.exec(page) ?? [];
  const input = code.replace("localhost:2281", server.address).replace("/run/secrets", file(""));
  await outputOf([process.execPath, "--input-type=module"], { input, cwd: import.meta.dirname });

  const paths = ["/shop"];
  for (const path of paths) {
    // A container may be deleted at any time.
    const found = await Promise.all([ops.getAcl(path), ops.getChildren(path)]).catch((error) => {
      if (error.code !== "NO_NODE") throw error;
    });
    if (found === undefined) continue;
    expect(found[0].acl.map(({ id }) => id).sort(), path).toEqual(["ops", "shop"]);
    paths.push(...found[1].children.map((name) => `${path}/${name}`));
  }
  expect(paths).toContain("/shop/jobs/mail/ids/order-17");
});
