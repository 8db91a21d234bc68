/** Sends an operator's command to an admin port. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { InvalidArgumentError, Option } from "commander";

const ANSWER_CHARS_MAX = 65_536;

interface Answer {
  readonly error?: string | null;
  readonly state_file_bytes_before?: number;
  readonly state_file_bytes?: number;
  readonly leader_id?: number;
}

/** Its value is an `Authorization` header. */
export function authFileOption(): Option {
  const help = "a file with an operator's user:password, if / has an ACL or a remote server has authentication";
  return new Option("--auth-file <file>", help).argParser(digestHeaderOf);
}

/** Why {@link post} has rejected, for the operator. */
export function reasonOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return code === undefined ? message : `no answer from the admin port (${code})`;
}

/**
 * `fetch` gives up after five minutes, and a large state takes longer. TCP keep-alive notices a server that is gone.
 */
export async function post(server: URL, command: string, authorization: string, body?: object): Promise<Answer> {
  const send = server.protocol === "https:" ? httpsRequest : httpRequest;
  const request = send(`${server.href}/${command}`, { method: "POST", headers: { authorization }, agent: false });
  request.once("socket", (socket) => socket.setKeepAlive(true, 10_000)).end(body && JSON.stringify(body));
  const [response] = (await once(request, "response")) as [IncomingMessage];
  let text = "";
  for await (const chunk of response.setEncoding("utf8")) {
    text += chunk;
    if (text.length > ANSWER_CHARS_MAX) break;
  }
  const answer = parsed(text);
  if (answer?.error === null) return answer;
  const isDenied = response.statusCode === 401 || response.statusCode === 403;
  const advice = isDenied ? ". Pass --auth-file with a user that has all permissions on /" : "";
  throw new Error(`${answer?.error ?? `this is no admin port (HTTP ${response.statusCode})`}${advice}`);
}

function parsed(text: string): Answer | undefined {
  try {
    return JSON.parse(text) as Answer;
  } catch {
    return undefined;
  }
}

function digestHeaderOf(file: string): string {
  let credentials: string;
  try {
    credentials = readFileSync(file, "utf8").trim();
  } catch (error) {
    throw new InvalidArgumentError(`It cannot be read (${(error as NodeJS.ErrnoException).code}).`);
  }
  if (/^[!-9;-~]+:[!-~]+$/.test(credentials)) return `digest ${credentials}`;
  throw new InvalidArgumentError("It must contain user:password, in ASCII and without spaces.");
}
