/**
 * Asks OCSP responders over HTTP, and remembers their answers for a short time. Only certificates with a valid path
 * come here, so an untrusted peer cannot make the server call an address. Redirections are not followed.
 */
import type { ClientRequest, IncomingMessage } from "node:http";
import {
  type Certificate,
  type OcspStatus,
  ocspRequest,
  readOcspAnswer,
  responderOf,
} from "@rookery/credentials/internal";
import type { Runtime } from "../runtime-interfaces.ts";

const ANSWER_MS_MAX = 3000;
const ANSWER_BYTES_MAX = 1 << 16;
/**
 * How long an answer is used. Clients that all come back after an election then cause one request for each certificate.
 */
const KEEP_MS = 60_000;
/** How long a failure is remembered. A caller that gave up waiting gets the verdict of the CRLs at its next try. */
const KEEP_FAILURE_MS = 10_000;
const KEPT_MAX = 10_000;
/** How many requests may be under way, and how long a further one waits for its turn. */
const REQUESTS_MAX = 256;
const WAIT_MS_MAX = 6000;

export class OcspClient {
  private readonly fixed: string | undefined;
  private readonly runtime: Runtime;
  private readonly kept = new Map<string, { readonly standing: OcspStatus; readonly untilMs: number }>();
  private readonly awaited = new Map<string, Promise<OcspStatus>>();
  private readonly requests = new Set<ClientRequest>();
  private readonly waiting: (() => void)[] = [];
  private closed = false;

  /** @param fixed - The responder for all certificates. Undefined means the one that each names. */
  constructor(fixed: string | undefined, runtime: Runtime) {
    this.fixed = fixed;
    this.runtime = runtime;
  }

  async statusOf(
    certificate: Certificate,
    issuer: Certificate,
    sinceMs = this.runtime.monotonicMs(),
  ): Promise<OcspStatus> {
    const { id } = certificate;
    const kept = this.kept.get(id);
    if (kept !== undefined && this.runtime.monotonicMs() < kept.untilMs) return kept.standing;
    const awaited = this.awaited.get(id);
    if (awaited !== undefined) return awaited;
    const address = this.fixed ?? responderOf(certificate);
    if (address === undefined)
      return { unknown: "it has no OCSP responder URL: set ocspResponder, or configure CRLs (crlFiles)" };
    if (this.awaited.size >= REQUESTS_MAX) return this.askLater(certificate, issuer, sinceMs);
    const { origin } = new URL(address);
    const asked = this.post(address, ocspRequest(certificate, issuer))
      .then((answer) => readOcspAnswer(answer, certificate, issuer, this.runtime.wallMs()))
      .catch(({ message, code }: NodeJS.ErrnoException) => ({
        unknown: `the request to ${origin} failed: ${message || code}`,
      }))
      .then((standing) => this.keep(id, standing));
    this.awaited.set(id, asked);
    return asked;
  }

  close(): void {
    this.closed = true;
    for (const request of this.requests) request.destroy();
  }

  private async askLater(certificate: Certificate, issuer: Certificate, sinceMs: number): Promise<OcspStatus> {
    await new Promise<void>((resolve) => this.waiting.push(resolve));
    const standing =
      this.runtime.monotonicMs() - sinceMs < WAIT_MS_MAX
        ? this.statusOf(certificate, issuer, sinceMs)
        : { unknown: `${REQUESTS_MAX} OCSP requests are already pending` };
    // This one may have needed no request of its own.
    if (this.awaited.size < REQUESTS_MAX) this.waiting.shift()?.();
    return standing;
  }

  private keep(id: string, standing: OcspStatus): OcspStatus {
    this.awaited.delete(id);
    this.waiting.shift()?.();
    this.kept.delete(id);
    const [oldest = ""] = this.kept.keys();
    if (this.kept.size >= KEPT_MAX) this.kept.delete(oldest);
    const untilMs = this.runtime.monotonicMs() + (typeof standing === "string" ? KEEP_MS : KEEP_FAILURE_MS);
    this.kept.set(id, { standing, untilMs });
    return standing;
  }

  private async post(address: string, question: Buffer): Promise<Buffer> {
    // HTTP is loaded only when a responder is asked.
    const http = await (/^https:/i.test(address) ? import("node:https") : import("node:http"));
    if (this.closed) throw new Error("this server is stopping");
    const headers = { "content-type": "application/ocsp-request" };
    const request = http.request(address, { method: "POST", headers, agent: false });
    this.requests.add(request);
    const timer = this.runtime.after(ANSWER_MS_MAX, () =>
      request.emit("error", new Error(`no response within ${ANSWER_MS_MAX} ms`)),
    );
    try {
      return await new Promise<Buffer>((resolve, reject) => {
        request.on("error", reject).on("response", (response) => bodyOf(response).then(resolve, reject));
        request.end(question);
      });
    } finally {
      timer.stop();
      request.destroy();
      this.requests.delete(request);
    }
  }
}

async function bodyOf(response: IncomingMessage): Promise<Buffer> {
  if (response.statusCode !== 200) throw new Error(`it responded with HTTP status ${response.statusCode}`);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`the response is longer than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
