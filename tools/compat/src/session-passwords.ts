/** Checks the sessions that begin during an upgrade and after it. Release 1.8 knows only ZooKeeper's passwords. */
import { sessionPassword } from "@rookery/protocol/internal";
import { RawClient, SessionExpired } from "@rookery/testkit/client";
import { until } from "@rookery/testkit/process";
import { type Context, SESSION_TIMEOUT_MS } from "./context.ts";

export type Session = RawClient["session"];

/** In a mixed ensemble, a session that any server opens must move to every other. */
export async function expectNewSessionsToMove(context: Context, ports: readonly number[]): Promise<void> {
  for (const home of ports) {
    const session = await openSession(home);
    for (const port of ports) {
      if (!(await resumes(port, session))) context.report(`a session from port ${home} has expired on port ${port}`);
    }
  }
}

/** After the upgrade, the id of a new session must not open it. Its record stays in the data for the rollback. */
export async function expectSecretPasswords(context: Context, ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    // A server may not be connected yet to the one that has restarted last.
    await until(`a secret password on port ${port}`, [], async () => {
      const session = await openSession(port);
      return !(await resumes(port, withZooKeepersPassword(session))) && (await resumes(port, session));
    });
  }
  await expectNewSessionsToMove(context, ports);
}

export function withZooKeepersPassword(session: Session): Session {
  return { ...session, password: Buffer.from(sessionPassword(session.id)) };
}

async function openSession(port: number): Promise<Session> {
  const client = await RawClient.openAny([port], { timeoutMs: SESSION_TIMEOUT_MS });
  client.drop();
  return client.session;
}

export async function resumes(port: number, session: Session): Promise<boolean> {
  try {
    (await RawClient.openAny([port], { session, timeoutMs: SESSION_TIMEOUT_MS })).drop();
    return true;
  } catch (error) {
    if (error instanceof SessionExpired) return false;
    throw error;
  }
}
