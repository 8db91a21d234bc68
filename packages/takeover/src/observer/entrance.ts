/** What a quorum port may ask for before its first packet: TLS (`sslQuorum`), and a login (`quorum.auth.*`). */
import { DigestMd5Client, PEER_SCOPE } from "@rookery/credentials/internal";
import type { EnsembleOptions, Logger, PeerCredentials } from "@rookery/server";
import { kerberosOf, peerTls, serviceAt } from "@rookery/server/internal";
import { messageOf } from "../takeover-error.ts";
import { ZOOKEEPER } from "./joining.ts";
import type { Link } from "./link.ts";
import { LOGIN, loginStep, loginStepIn, TOKEN_BYTES_MAX } from "./packets.ts";

const STEPS_MAX = 8;

export interface Entrance {
  /** Rejects with a reason for people. */
  pass(link: Link): Promise<void>;
  close(): void;
}

/** Rejects if a store or a keytab cannot be used. */
export async function openEntrance(
  options: Pick<EnsembleOptions, "secure" | "tls" | "sasl">,
  logger: Logger,
): Promise<Entrance> {
  const credentials = options.sasl?.learner;
  const logIn = credentials && (await loginOf(credentials, logger));
  const tls = await peerTls({ ...options, secureAndPlain: false }, logger);
  return {
    async pass(link) {
      const dialled = { sid: ZOOKEEPER, host: link.place.host };
      if (tls !== undefined) await link.secure(async (socket) => (await tls.secure(socket, dialled)).socket);
      await logIn?.(link);
    },
    close: () => tls?.close(),
  };
}

async function loginOf(credentials: PeerCredentials, logger: Logger): Promise<(link: Link) => Promise<void>> {
  if ("password" in credentials) return (link) => byPassword(link, credentials.user, credentials.password);
  const kerberos = await kerberosOf(credentials, logger);
  return async (link) => {
    const service = serviceAt(credentials.service, link.place.host);
    try {
      const client = await kerberos.begin(service);
      let token: Buffer = Buffer.alloc(0);
      for (let steps = 0; steps < STEPS_MAX; steps++) {
        const answer = await step(link, await client.answer(token));
        // The other side could read the ticket, and has signed its answer.
        if (answer.isDone && client.isComplete) return;
        token = answer.token;
      }
      throw new Error("the login has no end");
    } catch (cause) {
      kerberos.onFailed?.(service);
      throw new Error(`cannot authenticate to ${service}: ${messageOf(cause)}`, { cause });
    }
  };
}

async function byPassword(link: Link, user: string, password: string): Promise<void> {
  const client = new DigestMd5Client(PEER_SCOPE, user, password);
  const challenge = await step(link, Buffer.alloc(0));
  const { token, isDone } = await step(link, client.answer(challenge.token));
  if (!isDone) throw new Error("it does not end the login");
  client.verify(token);
}

async function step(link: Link, said: Uint8Array): Promise<{ readonly token: Buffer; readonly isDone: boolean }> {
  link.say(loginStep(said));
  const { status, token } = await link.read(loginStepIn, TOKEN_BYTES_MAX);
  if (status === LOGIN.refused) throw new Error("it refuses the login of the section QuorumLearner");
  return { token, isDone: status === LOGIN.done };
}
