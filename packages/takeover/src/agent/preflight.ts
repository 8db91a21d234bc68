/**
 * Preflight checks: whether the vote of this host's server can be taken. They change nothing. Each blocking finding
 * names its remedy.
 */

import { existsSync } from "node:fs";
import { access, constants, stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, isCoordinationError } from "@rookery/client";
import { JuteReader } from "@rookery/protocol/client";
import { acls } from "@rookery/protocol/internal";
import { sizeText } from "@rookery/protocol/internal/size-text";
import type { StateReader } from "@rookery/storage";
import { TABLE } from "@rookery/tree/internal";
import { LogTail, zooKeeperFiles } from "@rookery/zookeeper-files/internal";
import type { Finding } from "../control-messages.ts";
import { CONTROL_PATH } from "../control-messages.ts";
import { ControlZnodes } from "../control-znodes.ts";
import { lacksRight, SET_CREDENTIALS } from "../core/remedies.ts";
import type { Host, OldProcess } from "../host.ts";
import { idOf, isStandalone, type Settings, votesText } from "../settings.ts";
import { hex, messageOf, TakeoverError } from "../takeover-error.ts";
import { logDirectory, snapshotDirectory } from "../zookeeper/fence.ts";
import { membersOfConfig, type Srvr } from "../zookeeper/srvr.ts";
import { testClientOf } from "./client-session.ts";
import { freeBytesOfDisk } from "./import-space.ts";
import { checkCapacity } from "./live-load.ts";

/** The disk space that the engine needs: its log at the default limit, its preallocated files, and its reserve. */
const ENGINE_BYTES = 768 << 20;
/** ZooKeeper's snapshots may be compressed, so a znode counts as at least this much. */
const ZNODE_BYTES = 250;

const ok = (text: string): Finding => ({ level: "ok", text });
const note = (text: string): Finding => ({ level: "note", text });
const stop = (text: string): Finding => ({ level: "stop", text });

/**
 * @param srvr - The `srvr` reply of this host's server.
 * @param client - A session on that server.
 * @param state - The copy, if there is one.
 */
export async function findingsOf(
  host: Host,
  srvr: Srvr,
  client: Client,
  state: StateReader | undefined,
  signal?: AbortSignal,
): Promise<readonly Finding[]> {
  const { settings } = host;
  const found = await host.old.find();
  const directories = await checkDirectories(settings);
  const isReadable = directories.level === "ok";
  const space = isReadable ? [await checkDiskSpace(settings, srvr, state !== undefined)] : [];
  // The tree is sorted on ZooKeeper's disk. A server that finds no space for its snapshot exits.
  const readsTree = state === undefined && space[0]?.level === "ok";
  return [
    checkVersion(srvr),
    directories,
    ...(isReadable && state === undefined ? [await checkLog(settings, srvr)] : []),
    ...space,
    checkFlushes(settings, found),
    ...(isStandalone(settings) === (srvr.mode === "standalone")
      ? await checkMembers(settings, client)
      : [
          stop(
            `ZooKeeper runs as ${srvr.mode}, and the server lines do not say so. Give Rookery the zoo.cfg of ZooKeeper`,
          ),
        ]),
    ...(await checkRights(settings, client)),
    // With a copy, the connection test between the hosts decides. A server that cannot connect to itself then only gets
    // a note.
    ...(await checkStart(host, state === undefined ? stop : note, true)),
    ...(await checkCapacity(host, srvr, readsTree, signal)),
    ...checkProcess(host, found),
    ...checkAccess(settings, state),
  ];
}

/**
 * The checks that need no running server on this host.
 * @param srvr - The `srvr` reply of another server.
 * @param client - A session on the ensemble.
 */
export async function remoteFindings(settings: Settings, srvr: Srvr, client: Client): Promise<readonly Finding[]> {
  const directories = await checkDirectories(settings);
  return [
    checkVersion(srvr),
    directories,
    ...(directories.level === "ok" ? [await checkDiskSpace(settings, srvr, false)] : []),
    checkFlushes(settings, undefined),
    ...(await checkMembers(settings, client)),
    ...(await checkRights(settings, client)),
  ];
}

/**
 * Whether a member would start with these settings, and accept a server that has the same.
 * @param needsClient - Whether it must also admit the operator's client. A stopped standalone server is taken over
 *   without any command.
 */
export async function checkStart(
  host: Host,
  onRefusal: (text: string) => Finding = stop,
  needsClient = !isStandalone(host.settings),
): Promise<readonly Finding[]> {
  try {
    // mutation: test-client
    await host.tryStart?.(needsClient ? testClientOf(host) : undefined);
    const probe = await host.openPeerProbe?.();
    const reach = await probe?.callSelf().finally(() => probe.close());
    if (reach?.outcome === "timeout")
      return [onRefusal(`Rookery's test connection to itself got ${reach.why}. Check this host's load, and try again`)];
    if (reach?.outcome !== "refused") return [];
    return [onRefusal(`Rookery does not accept its own TLS and SASL settings between servers: ${reach.why}`)];
  } catch (error) {
    return [stop(`Rookery would not ${error instanceof TakeoverError ? "serve" : "start"}: ${messageOf(error)}`)];
  }
}

/**
 * Whether the takeover needs credentials, because unauthenticated commands would give clients a power that they lack.
 */
export function needsCredentials(settings: Settings, state: StateReader | undefined): boolean {
  if (settings.login !== undefined) return false;
  return settings.isQuorumSecure || (state !== undefined && [...schemesIn(state)].some((scheme) => scheme !== "world"));
}

function checkVersion({ version }: Srvr): Finding {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (major === 3 && minor >= 6 && minor <= 10) return ok("every transaction can be compared with ZooKeeper's digest");
  if (major === 3 && minor === 5)
    return note("ZooKeeper 3.5 writes no digests, so the copies are only compared with each other");
  return stop(`ZooKeeper ${version} cannot be taken over while it runs, only 3.5 to 3.10. Use \`rookery import\``);
}

async function checkDirectories(settings: Settings): Promise<Finding> {
  const { dataDir, dataLogDir = dataDir } = settings;
  for (const directory of [dataDir, dataLogDir, snapshotDirectory(settings), logDirectory(settings)]) {
    try {
      await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    } catch (error) {
      return stop(
        `${directory} cannot be used: ${messageOf(error)}. Run Rookery as ZooKeeper's user, with its zoo.cfg`,
      );
    }
  }
  const { uid } = await stat(snapshotDirectory(settings));
  // On a rollback, ZooKeeper must be able to read and write what Rookery has made.
  if (process.geteuid !== undefined && uid !== process.geteuid())
    return stop(`${snapshotDirectory(settings)} belongs to the user ${uid}. Run Rookery as that user`);
  return ok("dataDir and dataLogDir can be read and written");
}

/** A follower's log may lag slightly behind what it has applied. */
async function checkLog(settings: Settings, { zxid }: Srvr): Promise<Finding> {
  for (let tries = 0; tries < 10; tries++) {
    const { logs, snapshots } = await zooKeeperFiles(settings);
    const snapshot = snapshots.at(-1)?.zxid ?? 0n;
    const tail = new LogTail(
      settings,
      logs.findLast((log) => log.zxid > snapshot && log.zxid <= zxid)?.zxid ?? snapshot,
    );
    try {
      for await (const _ of tail.read(zxid));
    } catch {
      // The server may be writing a record.
    }
    // No transaction has the first zxid of an epoch.
    if (tail.last >= zxid || (zxid & 0xffff_ffffn) === 0n) return ok("the directories are those of the running server");
    await sleep(200);
  }
  return stop(
    `the server is at ${hex(zxid)}, and the log in ${logDirectory(settings)} is not. Check dataDir and dataLogDir. An observer needs syncEnabled=true`,
  );
}

async function checkDiskSpace(settings: Settings, { znodes }: Srvr, hasCopy: boolean): Promise<Finding> {
  const newest = (await zooKeeperFiles(settings)).snapshots.at(-1);
  const snapshotBytes = newest === undefined ? 0 : ((await stat(newest.path).catch(() => undefined))?.size ?? 0);
  // The state takes about twice a snapshot. The rollback needs one more snapshot, and ZooKeeper writes another when it
  // starts.
  const needed = ENGINE_BYTES + (hasCopy ? 2 : 4) * Math.max(snapshotBytes, znodes * ZNODE_BYTES);
  const { dataDir, dataLogDir = dataDir } = settings;
  for (const [directory, bytes] of [
    [dataLogDir, ENGINE_BYTES],
    [dataDir, needed],
  ] as const) {
    const freeBytes = await freeBytesOfDisk(directory);
    if (freeBytes < bytes)
      return stop(
        `${directory} has ${sizeText(freeBytes)} of free disk space, and ${sizeText(bytes)} are needed. Free some`,
      );
  }
  return ok(`there is enough disk space for Rookery's data and for a rollback: ${sizeText(needed)}`);
}

function checkFlushes({ flushes }: Settings, found: OldProcess | undefined): Finding {
  if (flushes && found?.launch.command.includes("-Dzookeeper.forceSync=no") !== true)
    return ok("ZooKeeper flushes its log (forceSync)");
  return stop(
    "with forceSync=no, ZooKeeper's disks can lack what it has acknowledged. Remove the setting and restart the server",
  );
}

async function checkMembers(settings: Settings, client: Client): Promise<readonly Finding[]> {
  const { members, dynamicConfigFile } = settings;
  if (members.length === 0) return [];
  // ZooKeeper keeps a change that is not committed yet beside zoo.cfg.dynamic.VERSION.
  const next = `${dynamicConfigFile?.replace(/\.[0-9a-f]+$/, "")}.next`;
  if (dynamicConfigFile !== undefined && existsSync(next))
    return [stop(`a reconfiguration is under way (${next}). Wait until it has ended`)];
  if (members.some((member) => idOf(member) % 256 === 255))
    return [
      stop("the sessions of a server with the id 255 cannot be distinguished from TTL znodes. Give it another id"),
    ];
  const config = await client.getConfig({ timeoutMs: 2000 }).catch((error) => {
    if (!isCoordinationError(error, "NO_AUTH")) throw error;
  });
  if (config === undefined) return [stop(lacksRight(settings, "read", "/zookeeper/config"))];
  const ours = votesText(members);
  const theirs = votesText(membersOfConfig(config.data));
  if (ours === theirs) return [ok(`the settings name the ${members.length} servers that ZooKeeper has`)];
  return [
    stop(
      `ZooKeeper counts other votes (${theirs}) than the settings (${ours}). Correct the server lines, or restart ZooKeeper`,
    ),
  ];
}

/** Whether the ACLs let Rookery create its znodes, and remove them again. */
export async function checkRights(settings: Settings, client: Client): Promise<readonly Finding[]> {
  const missing = await new ControlZnodes(client, settings.login).missingRight();
  // mutation: check-system-acl
  if (missing === undefined) return [];
  const text = lacksRight(settings, missing.right, missing.path);
  return [missing.right === "create" ? stop(text) : note(`\`finish\` cannot remove ${CONTROL_PATH}: ${text}`)];
}

function checkProcess(host: Host, found: OldProcess | undefined): readonly Finding[] {
  const { settings, old } = host;
  const starts = old.canStart(found?.launch)
    ? checkRestart(settings, found)
    : [note("on a rollback you must start ZooKeeper yourself, unless takeover.startCommand is set")];
  const missing = found === undefined ? [] : host.flagsMissing(found.launch.command);
  const flags =
    missing.length === 0
      ? []
      : [
          stop(
            `ZooKeeper runs with ${missing.join(", ")}, and Rookery would not. Give Rookery the same flags in SERVER_JVMFLAGS`,
          ),
        ];
  const remedy = "Set takeover.stopCommand to a command that stops it permanently";
  if (settings.stopCommand !== undefined)
    return [ok("takeover.stopCommand is set. `go --dry-run` tests it"), ...starts, ...flags];
  if (found === undefined) return [stop(`ZooKeeper's process is not found. ${remedy}`), ...starts];
  if (!found.maySignal)
    return [stop(`ZooKeeper's process ${found.pid} is another user's. ${remedy}`), ...starts, ...flags];
  if (found.supervisor === undefined)
    return [ok(`ZooKeeper's process ${found.pid} can be stopped`), ...starts, ...flags];
  const { unit } = found.launch;
  const or = unit === undefined ? "" : `, or set Restart=no with \`systemctl edit ${unit}\``;
  return [stop(`${found.supervisor} would start ZooKeeper again. ${remedy}${or}`), ...starts, ...flags];
}

function checkRestart({ startCommand }: Settings, found: OldProcess | undefined): readonly Finding[] {
  const [first] = found?.missing ?? [];
  if (first === undefined || startCommand !== undefined) return [];
  return [
    stop(
      `ZooKeeper could not start again as it runs now, since ${first} was removed. Restart ZooKeeper, or set takeover.startCommand`,
    ),
  ];
}

function checkAccess(settings: Settings, state: StateReader | undefined): readonly Finding[] {
  const unknown =
    state === undefined || settings.schemes.includes("*")
      ? []
      : [...schemesIn(state)].filter((scheme) => !settings.schemes.includes(scheme));
  const schemes =
    unknown.length === 0
      ? []
      : [
          stop(
            `ACLs name the scheme ${unknown.join(", ")}, which Rookery cannot authenticate with these settings. Configure the JAAS file or an authentication provider`,
          ),
        ];
  if (settings.login !== undefined) return [ok("takeover commands are authenticated"), ...schemes];
  if (needsCredentials(settings, state))
    return [
      stop(`the ensemble restricts access, but any client could issue takeover commands. ${SET_CREDENTIALS}`),
      ...schemes,
    ];
  return [
    note(`any client can issue takeover commands. Once the tree has ACLs, the takeover is refused. ${SET_CREDENTIALS}`),
  ];
}

function schemesIn(state: StateReader): ReadonlySet<string> {
  const schemes = new Set<string>();
  state.scan(TABLE.acl, { from: Buffer.alloc(1), to: Buffer.of(1) }, (_key, value) => {
    for (const { scheme } of acls.decode(new JuteReader(Buffer.from(value.subarray(4))))) schemes.add(scheme);
  });
  return schemes;
}
