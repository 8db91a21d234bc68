/**
 * How commands reach a running server, on its client port or its admin port. Every wait has a deadline, and TLS has the
 * settings of the shell: a Java client's properties, from a file or from CLIENT_JVMFLAGS.
 */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { ConnectionOptions } from "node:tls";
import { decodeText } from "@rookery/config/internal/text";
import { ask, whyNotServing } from "@rookery/protocol/internal";
import { connectOptionsOf } from "@rookery/shell/internal";
import { InvalidArgumentError, Option } from "commander";
import { codeOf } from "../errors.ts";
import type { AdminAddress } from "./admin-address.ts";

/** How long a server may take to answer a probe, such as `ruok` or `srvr`. */
const ANSWER_MS = 5000;
/** How many consecutive probes a server may miss while it runs a command. */
const MISSES_MAX = 4;
const ANSWER_CHARS_MAX = 65_536;

/** The flags of the commands that use this client. */
export interface ClientFlags {
  readonly clientConfiguration?: string | undefined;
  /** An `Authorization` header. */
  readonly authFile?: string | undefined;
}

export function clientConfigurationOption(): Option {
  return new Option("--client-configuration <file>", "Java client properties file, for TLS (default: CLIENT_JVMFLAGS)");
}

export function authFileOption(): Option {
  const help = "a file with an operator's user:password, if / has an ACL or a remote server has authentication";
  return new Option("--auth-file <file>", help).argParser(digestHeaderOf);
}

/** Why a server cannot be asked. */
export class Unreachable extends Error {
  /** `silent`: the deadline has passed. `tls`: the port demands TLS, and the handshake has failed. */
  constructor(
    readonly kind: "down" | "silent" | "tls",
    message: string,
  ) {
    super(message);
  }
}

// ── The client port ──────────────────────────────────────────────────────────────────────────────────────────

interface ClientPort {
  readonly isSecure: boolean;
  /** The answer to the four-letter word `srvr`. */
  readonly srvr: string;
  whyNotServing(): Promise<string | undefined>;
}

/** @param isSecure - The port is known to use TLS. @throws {@link Unreachable} */
export async function openClientPort(
  address: Parameters<typeof ask>[0],
  isSecure: boolean,
  flags: ClientFlags,
): Promise<ClientPort> {
  const configured = tlsOf(flags);
  // Settings that cannot be loaded fail in the first transport.
  const prefersTls = await configured.then(Boolean, () => true);
  const secure = async () => (await configured) ?? (await requiredTls(flags));
  const order = isSecure ? [secure] : prefersTls ? [secure, plain] : [plain, secure];
  return negotiate(order, async (tls) => {
    const options = { timeoutMs: ANSWER_MS, tls };
    const srvr = await ask(address, "srvr", options);
    // A TLS alert is the answer of some servers to plaintext.
    if (srvr.startsWith("\x15\x03")) throw new Error(CLOSED);
    return { isSecure: tls !== undefined, srvr, whyNotServing: () => whyNotServing(address, options) };
  });
}

// ── The admin port ───────────────────────────────────────────────────────────────────────────────────────────

interface Answer {
  readonly error?: string | null;
  readonly exists?: boolean;
  readonly cluster_id?: string | null;
  readonly state_file_bytes_before?: number;
  readonly state_file_bytes?: number;
  readonly leader_id?: number;
  readonly compaction_rows?: number;
  readonly znode_count?: number;
}

export interface AdminPort {
  /** Rejects with a reason for the operator. It waits as long as the server answers other requests. */
  send(method: "GET" | "POST", command: string, body?: object): Promise<Answer>;
}

/**
 * Resolves once the server has answered a harmless request. So a frozen server is sent no command, which it would run
 * when it wakes up.
 * @throws {@link Unreachable}
 */
export async function openAdminPort(
  { url, hasScheme }: AdminAddress,
  flags: ClientFlags,
  signal?: AbortSignal,
): Promise<AdminPort> {
  const secure = async () => withDefaultTrust(await requiredTls(flags));
  const order = hasScheme ? [url.protocol === "https:" ? secure : plain] : [plain, secure];
  return negotiate(order, async (tls) => {
    const probe = (stop: AbortSignal | undefined) => exchange(url, "ruok", { tls, signal: stop, timeoutMs: ANSWER_MS });
    await probe(signal);
    return {
      async send(method, command, body) {
        const done = new AbortController();
        const headers = { authorization: flags.authFile ?? "ip" };
        const answered = exchange(url, command, { tls, signal: done.signal, method, headers, body });
        try {
          return answerIn(await Promise.race([answered, rejectWhenSilent(probe, done.signal)]));
        } catch (error) {
          throw codeOf(error) === "" ? error : new Unreachable("down", codeOf(error));
        } finally {
          done.abort();
        }
      },
    };
  });
}

/** Why an admin command has failed, for the operator. */
export function reasonOf(error: unknown): string {
  const isDown = error instanceof Unreachable && error.kind === "down";
  return isDown ? `no answer from the admin port (${error.message})` : (error as Error).message;
}

/** Rejects when the server has stopped answering. A command such as `compact` has no deadline of its own. */
async function rejectWhenSilent(probe: (signal: AbortSignal) => Promise<unknown>, signal: AbortSignal): Promise<never> {
  for (let misses = 0; misses < MISSES_MAX;) {
    await sleep(misses === 0 ? ANSWER_MS : 0, undefined, { signal });
    misses = await probe(signal).then(
      () => 0,
      (error: Error) => (error.message === SILENT ? misses + 1 : 0),
    );
  }
  const seconds = (MISSES_MAX * ANSWER_MS) / 1000;
  throw new Unreachable("silent", `the server has not answered for ${seconds} s, and may still run the command`);
}

interface Exchange {
  readonly tls: ConnectionOptions | undefined;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs?: number;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object | undefined;
}

interface Response {
  readonly status: number | undefined;
  readonly text: string;
}

async function exchange(base: URL, command: string, { tls, timeoutMs, body, ...rest }: Exchange): Promise<Response> {
  const url = `${tls === undefined ? "http" : "https"}${base.href.slice(base.protocol.length - 1)}/${command}`;
  // An import would read all exports of these modules, and so load the WebSocket client at each start.
  const http = tls === undefined ? process.getBuiltinModule("node:http") : process.getBuiltinModule("node:https");
  const request = http.request(url, { ...tls, ...rest, agent: false });
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => request.destroy(new Error(SILENT)), timeoutMs);
  try {
    request.on("error", () => {}).end(body && JSON.stringify(body));
    const [response] = (await once(request, "response")) as [IncomingMessage];
    let text = "";
    for await (const chunk of response.setEncoding("utf8")) {
      text += chunk;
      if (text.length > ANSWER_CHARS_MAX) break;
    }
    return { status: response.statusCode, text };
  } finally {
    clearTimeout(timer);
  }
}

function answerIn({ status, text }: Response): Answer {
  let answer: Answer | undefined;
  try {
    answer = JSON.parse(text) as Answer;
  } catch {
    // Reported below.
  }
  if (answer?.error === null) return answer;
  const advice = status === 401 || status === 403 ? ". Pass --auth-file with a user that has all permissions on /" : "";
  throw new Error(`${answer?.error ?? `this is no admin port (HTTP ${status})`}${advice}`);
}

// ── Plaintext or TLS ─────────────────────────────────────────────────────────────────────────────────────────

/** The error messages of the shell's `ask`, by which its failures are recognised. */
const SILENT = `no answer within ${ANSWER_MS} ms`;
const CLOSED = "the server closed the connection without an answer";

const TLS_ADVICE =
  "Give the trust store, and a key store if the server demands client certificates, with --client-configuration or in CLIENT_JVMFLAGS";

/** The variable is often set for a whole container or login, so the user may not know that it applies here. */
function variableAdvice(): string {
  return process.env.CLIENT_JVMFLAGS ? ". If CLIENT_JVMFLAGS is meant for another port, unset it for this command" : "";
}

/** Resolves to the options for TLS, or to undefined for plaintext. */
type Transport = () => Promise<ConnectionOptions | undefined>;

const plain: Transport = async () => undefined;

/** Tries the next transport only if the port does not speak this one. A rejected certificate is final. */
async function negotiate<Port>(
  order: readonly Transport[],
  open: (tls: ConnectionOptions | undefined) => Promise<Port>,
): Promise<Port> {
  let first: Error | undefined;
  for (const transport of order) {
    const tls = await transport();
    try {
      return await open(tls);
    } catch (error) {
      const failure = failureOf(error as Error, tls !== undefined);
      if (failure === "tls") {
        const { message, reason = message } = error as Error & { readonly reason?: string };
        throw new Unreachable("tls", `TLS has failed: ${reason.trim()}. ${TLS_ADVICE}${variableAdvice()}`);
      }
      // If the first transport has failed, silence means that the server reads these bytes as the start of a long
      // request.
      if (failure === "silent" && first === undefined) throw new Unreachable("silent", SILENT);
      first ??= error as Error;
      if (failure === "down") break;
    }
  }
  throw new Unreachable("down", codeOf(first) || (first?.message ?? ""));
}

function failureOf(error: Error, isSecure: boolean): Unreachable["kind"] | "otherProtocol" {
  const { message } = error;
  if (message === SILENT) return "silent";
  // With TLS 1.3, a server closes after the handshake if it rejects the client's certificate.
  if (message === CLOSED || message === "socket hang up") return isSecure ? "tls" : "otherProtocol";
  if (/^(ECONNRESET|EPIPE|HPE_)/.test(codeOf(error)) || message.includes("wrong version number"))
    return "otherProtocol";
  const isOfNetwork = error instanceof AggregateError || /^(connect|getaddrinfo) /.test(message);
  return isSecure && !isOfNetwork ? "tls" : "down";
}

/** Caches the TLS options. Key stores are slow to decrypt, and a command may ask many servers many times. */
const tlsCache = new WeakMap<ClientFlags, Promise<ConnectionOptions | undefined>>();

/** The options for a port that demands TLS, also if the settings do not switch TLS on. */
async function requiredTls(flags: ClientFlags): Promise<ConnectionOptions> {
  const tls = tlsCache.get(flags) ?? tlsOf(flags, "-Dzookeeper.client.secure=true");
  tlsCache.set(flags, tls);
  return (await tls) ?? {};
}

/** Undefined unless the settings, with these JVM flags, switch TLS on. */
async function tlsOf({ clientConfiguration }: ClientFlags, more = ""): Promise<ConnectionOptions | undefined> {
  const CLIENT_JVMFLAGS = `${process.env.CLIENT_JVMFLAGS ?? ""} -Dzookeeper.sasl.client=false ${more}`;
  const { tls } = await connectOptionsOf(clientConfiguration, { ...process.env, CLIENT_JVMFLAGS }).catch(
    (error: Error) => {
      error.message += variableAdvice();
      throw error;
    },
  );
  return typeof tls === "object" ? tls : undefined;
}

/** The admin port may have another CA than the client port, so a trust store adds to the CAs that Node trusts. */
function withDefaultTrust(tls: ConnectionOptions): ConnectionOptions {
  if (tls.ca === undefined) return tls;
  const extra = process.env.NODE_EXTRA_CA_CERTS;
  const { rootCertificates } = process.getBuiltinModule("node:tls");
  return { ...tls, ca: [tls.ca, rootCertificates, extra ? readFileSync(extra) : []].flat() };
}

function digestHeaderOf(file: string): string {
  let credentials: string;
  try {
    credentials = decodeText(readFileSync(file)).text.trim();
  } catch (error) {
    throw new InvalidArgumentError(`It cannot be read (${codeOf(error)}).`);
  }
  if (/^[!-9;-~]+:[!-~]+$/.test(credentials)) return `digest ${credentials}`;
  throw new InvalidArgumentError("It must contain user:password, in ASCII and without spaces.");
}
