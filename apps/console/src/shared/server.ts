/** Sends requests to the server. */
import { CONSOLE_HEADER, type Refusal } from "@rookery/admin/internal/console";

/** The server answered, and refused. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.error);
    this.refusal = refusal;
  }
}

/** The server is unreachable. */
export class Lost extends Error {
  override readonly name = "Lost";
}

/** Whether the error says nothing about what was asked for: the server is unreachable, or does not serve just now. */
export function isOutage(error: unknown): boolean {
  return error instanceof Lost || (error instanceof Refused && error.refusal.code === "not serving");
}

const TIMEOUT_MS = 15_000;
const NO_ANSWER = "The server does not answer.";

export async function get<T>(
  name: string,
  query: Readonly<Record<string, string | number>> = {},
  signal?: AbortSignal,
): Promise<T> {
  const asked = new URLSearchParams(Object.entries(query).map(([key, value]) => [key, String(value)]));
  return await ask<T>(`${name}?${asked}`, {}, signal);
}

export async function post<T>(name: string, body: unknown = {}, signal?: AbortSignal): Promise<T> {
  const headers = { "Content-Type": "application/json", [CONSOLE_HEADER]: "1" };
  return await ask<T>(name, { method: "POST", headers, body: JSON.stringify(body) }, signal);
}

async function ask<T>(what: string, request: RequestInit, signal: AbortSignal | undefined): Promise<T> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  let response: Response;
  let text: string;
  try {
    response = await fetch(`console/api/${what}`, {
      ...request,
      signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
    });
    text = await response.text();
  } catch {
    throw new Lost(NO_ANSWER);
  }
  let answer: unknown;
  try {
    answer = JSON.parse(text);
  } catch {
    // The body did not come from the console. A proxy has refused the request, or cannot reach the server.
    if (response.ok || response.status >= 500) throw new Lost(NO_ANSWER);
    answer = { error: `The server refused this (HTTP ${response.status}).` };
  }
  if (!response.ok) throw new Refused(refusalIn(answer));
  return answer as T;
}

function refusalIn(answer: unknown): Refusal {
  const { error = "The server refused this.", code = "failed" } = (answer ?? {}) as Partial<Refusal>;
  return { ...(answer as object), error, code };
}
