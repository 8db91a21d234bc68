/** What Helm renders from values whose type YAML has changed, and from those for backups. */
import { cpSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { outputOf, run } from "@rookery/testkit/process";
import { testDirectory } from "@rookery/testkit/vitest";
import { describe, expect, it } from "vitest";
import { REPOSITORY } from "../releases.ts";
import { fetchHelm } from "./helm.ts";

const CHART = join(REPOSITORY, "packaging/helm/rookery");

async function rendered(values: string, chart = CHART, ...more: readonly string[]): Promise<string> {
  const directory = testDirectory();
  writeFileSync(join(directory, "values.yaml"), values);
  const flags = ["--kube-version=1.31.0", "--set=image.repository=r", `--values=${join(directory, "values.yaml")}`];
  return outputOf([await fetchHelm(), "template", "zk", chart, ...flags, ...more], { env: { HOME: directory } });
}

/** A copy of the chart with one file replaced or added. */
function chartWith(path: string, text: string): string {
  const chart = testDirectory();
  for (const name of readdirSync(CHART, { recursive: true, encoding: "utf8" })) {
    if (statSync(join(CHART, name)).isFile()) cpSync(realpathSync(join(CHART, name)), join(chart, name));
  }
  writeFileSync(join(chart, path), text);
  return chart;
}

describe("the chart", { timeout: 700_000 }, () => {
  it("keeps the meaning of scalars that YAML reads as numbers and booleans", async () => {
    const settings = readFileSync(join(REPOSITORY, "apps/rookery/CONFIGURATION.md"), "utf8");
    const yesOrNo = [...settings.matchAll(/^\| `([\w.]+)`(?: ▲)?<br>.*`(ROOKERY_\w+)` \|.*\| Yes or no \|/gm)];
    expect(yesOrNo.length).toBeGreaterThan(2);
    const text = await rendered(`
      image: { tag: 20261226 }
      fullnameOverride: "no"
      settings: { ${yesOrNo.map(([, key]) => `${key}: yes, `).join("")} reconfigEnabled: on, jute.maxbuffer: 4194304, ratio: 0.5 }
      env: [${yesOrNo.map(([, , name]) => `{ name: ${name}, value: no }, `).join("")} { name: A, value: 12345678 }]
      persistence: { size: 10000000000 }
      podAnnotations: { scrape: true }
      nodeSelector: { pool: 20261226 }
      tolerations: [{ key: spot, value: true }]
      tls: { enabled: true, secretName: "123", issuerRef: { name: ca } }
      monitoring: { serviceMonitor: true, labels: { tier: 1 } }`);
    for (const part of [
      ...yesOrNo.flatMap(([, key, name]) => [`${key}=yes\n`, `{"name":"${name}","value":"no"}`]),
      'image: "r:20261226"',
      "reconfigEnabled=true",
      "jute.maxbuffer=4194304",
      "ratio=0.5",
      '"value":"12345678"',
      'storage: "10000000000"',
      '"scrape":"true"',
      '"pool":"20261226"',
      '"value":"true"',
      'tier: "1"',
    ])
      expect(text).toContain(part);
    expect(text).not.toMatch(/\de\+\d|(: |- )(no|123)( ?[,}]|$)|"(scrape|value)":true|"pool":\d/m);
  });

  it("sets discoveryHost to its discovery service, unless the settings name another", async () => {
    expect(await rendered("{}")).toContain("discoveryHost=zk-rookery-discovery.default.svc.");
    expect((await rendered("settings: { discoveryHost: other }")).match(/discoveryHost=.*/g)).toEqual([
      "discoveryHost=other",
    ]);
  });

  it("takes backups on the default schedule if the reused values are those of a chart without backups", async () => {
    // Helm removes a key that is null, together with its defaults.
    const lacking =
      "backup: { bucket: s3://b/zk/, intervalSeconds: null, fullEvery: null, keep: null, resources: null }\nrestore: null";
    expect(await rendered(lacking)).toBe(await rendered("backup: { bucket: s3://b/zk/ }"));
  });

  it("keeps the maps that the user has removed", async () => {
    const text = await rendered(
      "{ backup: { bucket: s3://b/zk/, resources: null }, resources: null, podSecurityContext: { runAsUser: null } }",
    );
    expect(text).not.toMatch(/"requests"|runAsUser/);
  });

  const files = readdirSync(join(CHART, "files"), { withFileTypes: true });
  const links = files.filter((file) => file.isSymbolicLink()).map(({ name }) => `files/${name}`);
  it.each(links)("refuses a clone in which git has written the link %s as text", async (path) => {
    const values = "monitoring: { serviceMonitor: true, alerts: true, dashboard: true }";
    const chart = chartWith(path, readlinkSync(join(CHART, path)));
    await expect(rendered(values, chart)).rejects.toThrow(`${path} must be a symbolic link`);
  });

  it("warns in its notes unless the servers have a memory limit", async () => {
    // `helm template` prints no notes of its own accord.
    const chart = chartWith("templates/notes.yaml", 'notes: {{ include "rookery/templates/NOTES.txt" . | toJson }}');
    const warning = "resources.limits.memory is not set";
    for (const values of ["{}", "resources: null", "resources: { limits: { cpu: 1 } }"])
      expect(await rendered(values, chart)).toContain(warning);
    expect(await rendered("resources: { limits: { memory: 1Gi } }", chart)).not.toContain(warning);
  });

  it.each(["14d", "30"])("passes the retention %s to the sidecar", async (keep) => {
    expect(await rendered(`backup: { bucket: s3://b/zk/, keep: ${keep} }`)).toContain(`- --keep=${keep}\n`);
  });

  it("retains 14 full backups by default, also if they are weekly", async () => {
    const text = await rendered("backup: { bucket: s3://b/zk/, fullEvery: 7d }");
    expect(text).toMatch(/- --full-every=7d\s+- --keep=14\n/);
  });

  it("names in its notes an upgrade that ends any restore", async () => {
    const chart = chartWith("templates/notes.yaml", 'notes: {{ include "rookery/templates/NOTES.txt" . | toJson }}');
    for (const intent of ["clone", "replace"]) {
      const values = `restore: { enabled: true, from: s3://b/production/, ${intent}: true }`;
      const [flag = ""] = /(?<=upgrade with --set )\S+(?=\.\\n)/.exec(await rendered(values, chart)) ?? [];
      expect(await rendered(values, CHART, `--set=${flag}`)).not.toContain("name: restore");
    }
  });

  it.each([
    "from: /backups/other/, replace: true",
    'toTime: "2026-01-31T12:00:00Z"',
    "ensemble: abcdef0123456789",
    "clone: true",
  ])("refuses a choice that has outlived its restore: %s", async (choice) => {
    const values = (enabled: boolean) => `{ backup: { claimName: b }, restore: { enabled: ${enabled}, ${choice} } }`;
    expect(await rendered(values(true))).toContain("name: restore");
    await expect(rendered(values(false))).rejects.toThrow("would apply to the next restore");
  });

  it.each([
    { from: '""', isClone: false },
    { from: "s3://b/replica/", isClone: false },
    { from: "s3://b/production/", isClone: true },
  ])("restores from $from as a clone: $isClone", async ({ from, isClone }) => {
    const text = await rendered(
      `{ backup: { bucket: s3://b/zk/ }, restore: { enabled: true, from: ${from}, clone: ${isClone}, replace: ${!isClone} } }`,
    );
    expect(text).toContain(isClone ? "- --clone\n" : "- --replace\n");
  });

  it("restores from another place only with its intent", async () => {
    await expect(rendered("restore: { enabled: true, from: s3://b/production/ }")).rejects.toThrow("restore.replace");
  });

  it("makes each server wait for the restore's job before it restores", async () => {
    const text = await rendered("{ backup: { claimName: b }, restore: { enabled: true } }");
    expect(text).toMatch(
      /initContainers:\s+- name: await-restore\n.*"zk-rookery-restore\.default\.svc.*- name: restore\n/s,
    );
    expect(text).toMatch(/kind: Service\nmetadata:\n {2}name: zk-rookery-restore\n/);
    expect(text).toMatch(/kind: Job\nmetadata:\n {2}name: zk-rookery-restore-/);
  });

  it.skipIf(process.platform === "win32").each([
    { when: "the job runs", curl: false, getent: true, said: /^goes on/ },
    { when: "the ensemble serves", curl: true, getent: false, said: /^goes on/ },
    { when: "neither holds", curl: false, getent: false, said: /job does not run.*\nwaits\n$/ },
  ])(
    "a server with an empty volume passes await-restore.sh only for a reason: $when",
    async ({ curl, getent, said }) => {
      const script = readFileSync(join(CHART, "files/await-restore.sh"), "utf8").replaceAll("/data", testDirectory());
      const commands = `curl() { ${curl}; }; getent() { ${getent}; }; sleep() { echo waits; exit 1; }`;
      const { stdout } = await run([
        "bash",
        "-c",
        `${commands}\n(${script}\n) && echo goes on`,
        "await",
        "zk-%d",
        "3",
        "job",
      ]);
      expect(stdout).toMatch(said);
    },
  );

  // `rookery restore` has no certificate there, so it fails if a former member accepts connections.
  it.skipIf(process.platform === "win32").each([
    { id: 3, isRestored: false, said: /waits\n$/, permits: [] },
    { id: 4, isRestored: false, said: /waits\n$/, permits: [] },
    { id: 3, isRestored: true, said: /starts\n$/, permits: ["initialize"] },
    { id: 4, isRestored: true, said: /starts\n$/, permits: [] },
  ])("starts server $id only after server 1, which runs: $isRestored", async ({ id, isRestored, said, permits }) => {
    const data = testDirectory();
    const script = readFileSync(join(CHART, "files/restore.sh"), "utf8").replaceAll("/data", data);
    const commands = `MYID=${id}; curl() { ${isRestored} && [[ $* == *zk-1:8080/livez ]]; }; sleep() { echo waits; exit 1; }`;
    const { stdout } = await run(["bash", "-c", `${commands}\n(${script}\n) && echo starts`, "restore", "zk-%d", "3"]);
    expect(stdout).toMatch(said);
    expect(readdirSync(data)).toEqual(permits);
  });

  it.each(["backup.sh", "restore.sh", "await-restore.sh"])(
    "asks the servers without the bucket's proxy in %s",
    (name) => {
      const calls = readFileSync(join(CHART, "files", name), "utf8").match(/curl .*/g);
      expect(calls).toEqual([expect.stringContaining("--noproxy '*'")]);
    },
  );

  it("refuses a number that has lost digits", async () => {
    await expect(rendered("image: { tag: 1234e56 }")).rejects.toThrow(/image\.tag.*quotes/);
    await expect(rendered("image: { tag: 1.10 }")).rejects.toThrow(/tag/);
  });

  it("has a sidecar, and an alert with its own limit, once backups have a target", async () => {
    const monitoring = "monitoring: { serviceMonitor: true, alerts: true }\n";
    expect(await rendered(monitoring)).not.toMatch(/name: (backup|restore)/);
    const text = await rendered(`${monitoring}backup: { bucket: "s3://b/zk/", alertAfterSeconds: 1000000 }`);
    expect(text).toMatch(/name: backup\n[\s\S]*"s3:\/\/b\/zk\/"/);
    expect(text).toMatch(
      /max by \(job\)\s+\(last_backup_timestamp_seconds\{job="default\/zk-rookery"\}\)\s+>\s+1000000\n/,
    );
    await expect(rendered("restore: { enabled: true }")).rejects.toThrow("needs restore.from");
  });
});
