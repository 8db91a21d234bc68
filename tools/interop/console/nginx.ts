/** A real nginx in front of an admin port. `/zk/` is the manual's example, and `/bare/` is the same without its header. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reservePorts } from "@rookery/server/internal";
import { vi } from "vitest";

export async function startNginx(adminUrl: string): Promise<AsyncDisposable & { readonly url: string }> {
  const manual = await readFile(new URL("../../../apps/docs/pages/console.md", import.meta.url), "utf8");
  const [, example = ""] = /```nginx\n(.*?)```/s.exec(manual) ?? [];
  const folder = await mkdtemp(join(tmpdir(), "rookery-nginx-"));
  const { ports, release } = await reservePorts(1);
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  await writeFile(
    join(folder, "nginx.conf"),
    `daemon off; master_process off; pid pid; events {}
    http {
      access_log off; ${temporary.join(" ")}
      server {
        listen 127.0.0.1:${ports[0]};
        ${example.replace("http://127.0.0.1:8080/", adminUrl)}
        location /bare/ { proxy_pass ${adminUrl}; }
      }
    }`,
  );
  const child = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], { stdio: "inherit" });
  const ended = once(child, "exit");
  const url = `http://127.0.0.1:${ports[0]}/`;
  await vi.waitFor(() => fetch(`${url}zk/livez`), { timeout: 60_000 });
  return {
    url,
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
      release();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
