/**
 * A real nginx in front of an admin port. `/zk/` is the manual's example, and `/bare/` is the same without its header.
 */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { freePort } from "@rookery/testkit/ports";
import { start, until } from "@rookery/testkit/process";

/** The flags that the manual asks for beside its example. */
export const BEHIND_PROXY = ["--ip-authentication-provider-usexforwardedfor=true"];

export async function startNginx(adminUrl: string): Promise<AsyncDisposable & { readonly url: string }> {
  const manual = await readFile(new URL("../../../apps/docs/pages/console.md", import.meta.url), "utf8");
  const [, example = ""] = /```nginx\n(.*?)```/s.exec(manual) ?? [];
  const directory = temporaryDirectory("rookery-nginx-");
  const port = await freePort();
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  await writeFile(
    join(directory, "nginx.conf"),
    `daemon off; master_process off; pid pid; events {}
    http {
      access_log off; ${temporary.join(" ")}
      server {
        listen 127.0.0.1:${port};
        ${example.replace("http://127.0.0.1:8080/", adminUrl)}
        location /bare/ { proxy_pass ${adminUrl}; }
      }
    }`,
  );
  const nginx = start(["nginx", "-p", directory, "-c", "nginx.conf", "-e", "stderr"]);
  const url = `http://127.0.0.1:${port}/`;
  await until("nginx", [nginx], () => fetch(`${url}zk/livez`).then(Boolean, () => false));
  return {
    url,
    async [Symbol.asyncDispose]() {
      await nginx.stop();
      removeDirectory(directory);
    },
  };
}
