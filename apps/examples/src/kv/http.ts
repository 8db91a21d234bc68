/** `GET`, `PUT` and `DELETE` of `/KEY`. Every member reads. A write is redirected to the leader. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { type Replica, ReplicaError } from "@rookery/consensus";
import { encode } from "./store.ts";

const KEY_BYTES_MAX = 1024;
const VALUE_BYTES_MAX = 1 << 20;

export async function serve(
  replica: Replica<boolean>,
  addresses: readonly string[],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method, headers, url = "/" } = request;
  const answer = (status: number, body: Uint8Array | string = "") => void response.writeHead(status).end(body);
  const key = url.slice(1);
  // A command that `apply` cannot carry out would stop every member, so it is refused before it is proposed.
  if (key === "" || Buffer.byteLength(key) > KEY_BYTES_MAX)
    return answer(400, `A key has 1 to ${KEY_BYTES_MAX} bytes.\n`);
  if (method === "PUT" && !(Number(headers["content-length"]) <= VALUE_BYTES_MAX))
    return answer(413, `A value needs a Content-Length of at most ${VALUE_BYTES_MAX}.\n`);
  try {
    if (method === "GET") {
      const value = await replica.read(Buffer.from(key));
      return answer(value === undefined ? 404 : 200, value);
    }
    if (method === "PUT")
      return answer((await replica.propose(encode({ key, value: await text(request) }))) ? 204 : 201);
    if (method === "DELETE") return answer((await replica.propose(encode({ key }))) ? 204 : 404);
    answer(405, "The methods are GET, PUT and DELETE.\n");
  } catch (error) {
    if (!(error instanceof ReplicaError)) return answer(500, `${error}\n`);
    const leader = addresses[replica.role.leader - 1];
    if (error.code === "NOT_LEADER" && replica.role.role === "following" && leader !== undefined)
      response.writeHead(307, { location: `http://${leader}${url}` }).end();
    else answer(error.code === "UNKNOWN" ? 504 : 503, `${error.message}\n`);
  }
}
