/** The manifest in `packaging/kubernetes`, with a process for each pod. The test plays the part of Kubernetes. */
import { readFileSync } from "node:fs";
import { setTimeout as after } from "node:timers/promises";
import { connect } from "@rookery/client";
import { expect, it } from "vitest";
import { ask, freePorts, type Started, useRookery } from "../test/processes.ts";

const MANIFEST = readFileSync(new URL("../../../packaging/kubernetes/rookery.yaml", import.meta.url), "utf8");
const PROBE = /readinessProbe: \{ httpGet: \{ path: "([^"]+)"/.exec(MANIFEST)?.[1];
const SERVERS = /name: ROOKERY_MEMBERS\n\s+value: >-\n((?:\s+\S+;2181\n)+)/.exec(MANIFEST)?.[1] ?? "";
const BOOTSTRAP = /args: \[(bootstrap, .+)\]/.exec(MANIFEST)?.[1] ?? "";
const VARIABLES = [...MANIFEST.matchAll(/\{ name: (ROOKERY_\w+), value: "?([^" }]+)"? \}/g)].map(([, name, value]) => [
  name,
  value,
]);

const { run, start } = useRookery();

it("the StatefulSet bootstraps, survives a rolling and a full restart, and scales up and down", {
  timeout: 900_000,
}, async () => {
  expect(PROBE).toBe("/readyz?for=members");
  expect(VARIABLES.length).toBeGreaterThan(3);
  expect(SERVERS).toContain("$(ROOKERY_MYID)=");
  const base = await freePorts();
  const clientPort = (sid: number) => base + 10 + sid;
  const pods: Started[] = [];

  const startPod = async (sid: number, meanwhile = () => {}) => {
    const servers = SERVERS.replaceAll("$(ROOKERY_MYID)", `${sid}`).replace(
      /rookery-(\d)\.rookery-peers:2888:3888;2181/g,
      (_, other) =>
        `127.0.0.1:${base + Number(other)}:${base + 5 + Number(other)};127.0.0.1:${clientPort(Number(other))}`,
    );
    const admin = base + 15 + sid;
    const pod = await start({
      ...Object.fromEntries(VARIABLES),
      // All pods are on one machine here, and leave within seconds.
      ROOKERY_QUORUM_LISTEN_ON_ALL_IPS: "false",
      ROOKERY_ADMIN_SERVER_ADDRESS: "127.0.0.1",
      ROOKERY_ADMIN_SERVER_PORT: `${admin}`,
      ROOKERY_AUTO_LEAVE: "2000",
      ROOKERY_DATA_DIR: `data-rookery-${sid}`,
      ROOKERY_MYID: `${sid}`,
      ROOKERY_MEMBERS: servers,
    });
    pods[sid] = pod;
    meanwhile();
    await until(async () => (await fetch(`http://127.0.0.1:${admin}${PROBE}`)).ok);
  };
  const stopPod = async (sid: number) => {
    pods[sid]?.child.kill("SIGTERM");
    expect(await pods[sid]?.ended).toMatchObject({ code: 0 });
  };

  // The bootstrap pod waits until the last server is there.
  const job = BOOTSTRAP.replace(/rookery-(\d)\.rookery-peers/g, (_, sid) => `127.0.0.1:${base + 15 + Number(sid)}`);
  for (const sid of [1, 2]) await startPod(sid);
  await startPod(3, () => expect(run(...job.split(", ")).out).toMatch(/^The ensemble is bootstrapped/));
  const client = await connect([1, 2, 3].map((sid) => `127.0.0.1:${clientPort(sid)}`).join(","));
  await client.create("/kept", "yes");

  // In a roll, the pods that have just started stay ready while the last one is away. Otherwise their names and the
  // service would go.
  const probe = async (sid: number) => (await fetch(`http://127.0.0.1:${base + 15 + sid}${PROBE}`)).text();
  for (const sid of [3, 2]) await stopPod(sid).then(() => startPod(sid));
  await stopPod(1);
  for (const sid of [2, 3]) {
    await until(async () => (await ask(clientPort(sid), "srvr")).includes("Mode: "));
    expect(await probe(sid)).not.toContain("has just started");
  }

  for (const sid of [1, 2, 3]) pods[sid]?.child.kill("SIGKILL");
  for (const sid of [1, 2, 3]) await startPod(sid);

  const members = async () => {
    const { data } = await client.sync("/zookeeper/config").then(() => client.get("/zookeeper/config"));
    return [...data.toString().matchAll(/^server\.(\d)=.*:participant/gm)].map(([, sid]) => Number(sid));
  };
  const become = (wanted: readonly number[]) =>
    until(async () => `${await members().catch(() => "no connection yet")}` === `${wanted}`);
  for (const sid of [4, 5]) await startPod(sid);
  await become([1, 2, 3, 4, 5]);
  for (const sid of [5, 4]) await stopPod(sid);
  await become([1, 2, 3]);
  expect((await client.get("/kept")).data.toString()).toBe("yes");
  expect(await ask(clientPort(1), "well")).toBe("yes\n");
  await client.close();
});

/** Some of these waits last 35 seconds, and each poll costs both processes CPU time. */
async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await after(250);
}
