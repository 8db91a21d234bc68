/** The steps of the example. Each does one thing that programs do with a session, and prints the result. */
import {
  type Client,
  formatSessionId,
  formatZxid,
  isCoordinationError,
  type NodeEvent,
  type Watch,
} from "@rookery/client";
import { aborted, openClient, type ProgramContext } from "../support/program.ts";

export interface SessionOptions extends ProgramContext {
  /** Keeps an ephemeral znode after the last step, until `signal` is aborted. */
  readonly stay: boolean;
}

const PATH = "/examples/session";

export async function runSession(options: SessionOptions): Promise<void> {
  const { connectString, signal, out } = options;
  out(`1. Connect to ${connectString}.`);
  await using client = await openClient(options);
  const { server, sessionTimeoutMs } = client;
  out(`   ${server} granted session ${nameOf(client)}. The session timeout is ${sessionTimeoutMs} ms.`);

  // A container is deleted after its last child, so nothing stays if this process is killed.
  const run = await client.create(`${PATH}/${nameOf(client)}`, "", { mode: "container", parents: true, signal });
  try {
    await changes(client, `${run.path}/greeting`, options);
    await ephemerals(client, `${run.path}/here`, options);
    if (options.stay) await stay(client, `${run.path}/here`, options);
  } finally {
    // Without a connection it would wait for one, and the program is to end.
    if (client.state === "connected") await client.deleteRecursive(run.path);
  }
  const name = nameOf(client);
  await client.close();
  out(`${options.stay ? "10" : "9"}. Disconnected: session ${name} is closed.`);
}

async function changes(client: Client, path: string, { signal, out }: ProgramContext): Promise<void> {
  out(`2. Create ${path}.`);
  const { stat } = await client.create(path, "good morning", { signal });
  out(`   Created at zxid ${formatZxid(stat.czxid)}, at version ${stat.version}.`);

  out("3. Get it.");
  const found = await client.get(path, { signal });
  out(`   Its data is "${found.data}".`);

  out("4. Watch it, and set it.");
  await using watch = await client.watch(path, { signal });
  const set = await client.set(path, "good evening", { version: found.stat.version, signal });
  out(`   It is at version ${set.version} now. The watch reports: ${(await next(watch)).type}.`);

  out(`5. Set it again with the stale version ${found.stat.version}.`);
  try {
    await client.set(path, "good night", { version: found.stat.version, signal });
  } catch (error) {
    if (!isCoordinationError(error, "BAD_VERSION")) throw error;
    out(`   Rejected, ${error.code}: the version does not match. Nothing was changed.`);
  }

  out("6. Change two znodes in one transaction.");
  const [, second] = await client
    .transaction()
    .set(path, "good night", { version: set.version })
    .create(`${path}-answer`, "sleep well", { mode: "ephemeral" })
    .commit({ signal });
  out(`   Both were changed at zxid ${formatZxid(second.stat.czxid)}. The watch reports: ${(await next(watch)).type}.`);

  out("7. Delete it.");
  await client.delete(path, { signal });
  out(`   The watch reports: ${(await next(watch)).type}.`);
}

/** What a session leaves behind, seen by another one. */
async function ephemerals(client: Client, path: string, options: ProgramContext): Promise<void> {
  const { signal, out } = options;
  out("8. Create an ephemeral znode in another session, and close that session.");
  await using watch = await client.watch(path, { signal });
  const other = await openClient(options);
  try {
    await other.create(path, "I am here", { mode: "ephemeral", signal });
    out(`   The watch of ${nameOf(client)} reports what ${nameOf(other)} did: ${(await next(watch)).type}.`);
  } finally {
    await other.close();
  }
  out(`   It was removed with its session: ${(await next(watch)).type}.`);
}

async function stay(client: Client, path: string, { signal, out }: ProgramContext): Promise<void> {
  await client.create(path, "I am here", { mode: "ephemeral", signal });
  out(`9. ${path} exists for as long as this session. Press Ctrl+C to close it, or kill a server, or this process.`);
  client.events.on("state", async (state) => {
    if (state !== "connected") return;
    try {
      const there = (await client.exists(path, { signal })) !== undefined;
      out(there ? "   The znode is still there." : "   The znode was deleted with its session.");
    } catch (error) {
      // The next connection checks again.
      if (!isCoordinationError(error, "CONNECTION_LOSS", "SESSION_EXPIRED", "ABORTED", "CLOSED")) throw error;
    }
  });
  await aborted(signal);
}

/** The next event of a znode. A real program would read the znode again after a gap; this one only needs some event. */
async function next(watch: Watch): Promise<NodeEvent> {
  for (;;) {
    const { done, value } = await watch.next();
    if (done === true) throw new Error("The client was closed before the watch fired.");
    if (value.type !== "gap") return value;
  }
}

function nameOf({ sessionId }: Client): string {
  return formatSessionId(sessionId);
}
