/** The plain Kubernetes manifest sets what the restricted Pod Security Standard demands beyond the defaults. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const MANIFEST = readFileSync(new URL("../../../packaging/kubernetes/rookery.yaml", import.meta.url), "utf8");

it.each(["StatefulSet", "Pod"])("the %s meets the restricted Pod Security Standard", (kind) => {
  const object = MANIFEST.split("\n---\n").find((text) => text.includes(`\nkind: ${kind}\n`)) ?? "";
  const [pod, ...containers] = object.split(/^ +image: .*$/m);
  expect(pod).toMatch(/securityContext: \{ runAsNonRoot: true, .*seccompProfile: \{ type: RuntimeDefault \}/);
  expect(containers).not.toEqual([]);
  for (const container of containers) {
    expect(container).toContain("securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }");
  }
});
