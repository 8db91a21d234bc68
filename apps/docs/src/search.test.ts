/** The search leads from the field's usual terms to the right page. Only the pages' own words do that: there is no list of synonyms. */
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { sourcesIn } from "./files.ts";
import { Search } from "./search.ts";
import { entriesOf, readSite } from "./site.ts";

const SETTINGS = "apps/rookery/CONFIGURATION.html";
const RECIPES = "packages/recipes/index.html";

/** Each query, and how the address of its answer begins. */
const ANSWERS: Readonly<Record<string, string>> = {
  rollback: "upgrades.html",
  downgrade: "upgrades.html",
  "rolling upgrade": "upgrades.html",
  "rolling restart": "upgrades.html",
  migration: "from-zookeeper.html",
  cutover: "from-zookeeper.html",
  "disaster recovery": "disaster-recovery.html",
  "quorum loss": "disaster-recovery.html",
  "point-in-time recovery": "disaster-recovery.html",
  "disk space": "capacity.html",
  "data directory": "deploy.html",
  corruption: "disaster-recovery.html",
  "GC pause": "tuning.html",
  "health check": "monitoring.html",
  "CA certificate": "security.html",
  CRL: "security.html",
  mTLS: "security.html",
  "self-signed": "security.html",
  JAAS: "authentication.html",
  "environment variables": SETTINGS,
  "dynamic reconfiguration": "ensemble.html",
  retention: "backup.html",
  "quick start": "quick-start.html",
  "consistency guarantees": "consistency.html",
  "what is a znode": "concepts.html",
  "API reference": "api.html",
  failover: "case-of-five.html",
  "docker compose": "image.html",
  tuning: "tuning.html",
  "replication lag": "tuning.html",

  install: "quick-start.html",
  "getting started": "quick-start.html",
  "split brain": "concepts.html",
  "ephemeral node": "concepts.html",
  "write-ahead log": "concepts.html",
  linearizable: "consistency.html",
  "stale reads": "consistency.html",
  durability: "consistency.html",
  "session timeout": "tuning.html",
  "slow writes": "tuning.html",
  "leader election": RECIPES,
  "service discovery": RECIPES,
  "dead-letter queue": RECIPES,
  "distributed lock": "lock-in-node.html",
  "fencing token": "lock-in-node.html",
  "certificate rotation": "security.html",
  hardening: "security.html",
  "ACL permissions": "authentication.html",
  kerberos: "authentication.html",
  "readiness probe": "monitoring.html",
  "audit log": "monitoring.html",
  "disk full": "capacity.html",
  defragment: "capacity.html",
  "rate limiting": "limits.html",
  "remove a node from the cluster": "ensemble.html",
  "helm chart": "deploy.html",
  "encrypt backups": "backup.html",
  "accidental delete": "disaster-recovery.html",
  "web UI": "console.html",
  zkCli: "shell.html",
  "reverse proxy": "console.html",
  "release notes": "upgrades.html",
  tickTime: `${SETTINGS}#ticktime`,

  "move from zookeeper": "from-zookeeper.html",
  "do clients restart when I migrate": "from-zookeeper.html",
  "go back to zookeeper": "from-zookeeper.html",
  "back up an ensemble": "backup.html",
  "two of three disks lost": "disaster-recovery.html#quorum-loss-two-of-three",
  "add a server": "ensemble.html#add-remove-or-replace-a-server",
  "replace a server": "ensemble.html#dynamic-reconfiguration",
  "grow from one to three servers": "ensemble.html#by-rolling-restart",
  "normal warnings": "ensemble.html#which-warnings-are-normal",
  mntr: "monitoring.html",
  "prometheus alerts": "monitoring.html#prometheus",
  "exit code": "troubleshooting.html#exit-codes",
  "systemd unit": "deploy.html#systemd",
  kubernetes: "deploy.html",
  "disk size": "deploy.html#memory-disk-size-log-rotation",
  "log rotation": "deploy.html#memory-disk-size-log-rotation",
  firewall: "security.html",
  superDigest: "authentication.html",
  "lock in node": "lock-in-node.html",
  "order of restarts upgrade": "upgrades.html",
  "mixed versions": "upgrades.html",
  "jute.maxbuffer": `${SETTINGS}#jutemaxbuffer`,
  "maximum znode size": "limits.html",
};

describe("the search", () => {
  const search = new Search(entriesOf(readSite(sourcesIn(fileURLToPath(new URL("../../../", import.meta.url))))));

  it.each(Object.entries(ANSWERS))("leads from %j to %s within three results", (query, answer) => {
    const found = search.find(query, 3).map(({ url }) => url);
    expect(found.filter((url) => url.startsWith(answer)).length, found.join(" ")).toBeGreaterThan(0);
  });

  it("matches other forms of a word, and a word that is still being typed", () => {
    const entry = { url: "a.html", page: "A", heading: "", text: "Migration of corrupted data", weight: 1 };
    const small = new Search([entry]);
    for (const query of ["migrate", "migrating", "corruption", "migrati"]) expect(small.find(query)).toEqual([entry]);
    expect(small.find("backup")).toEqual([]);
  });
});
