import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { type Address, ask, whyNotServing } from "./four-letter-client.ts";

const PATIENT = { timeoutMs: 60_000 };

async function serverThat(answer: (socket: Socket, word: string) => void): Promise<Address> {
  const server = createServer((socket) =>
    socket.on("error", () => {}).once("data", (word) => answer(socket, `${word}`)),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

it("a four-letter word resolves with all that the server sends until it closes", async () => {
  const address = await serverThat((socket, word) => socket.write(`${word}: `, () => socket.end("größe")));
  expect(await ask(address, "srvr", PATIENT)).toBe("srvr: größe");
});

it.each<[string, string, number, (socket: Socket) => void]>([
  ["an answer that never ends", "ETIMEDOUT", 20, (socket) => socket.write("Mode: ")],
  ["a close without an answer", "ENODATA", 60_000, (socket) => socket.end()],
  ["an answer of 5 MiB", "EMSGSIZE", 60_000, (socket) => socket.end(Buffer.alloc(5 * 2 ** 20))],
])("%s fails with %s", async (_, code, timeoutMs, answer) => {
  await expect(ask(await serverThat(answer), "srvr", { timeoutMs })).rejects.toMatchObject({ code });
});

it("a signal ends the wait for an answer", async () => {
  const stop = new AbortController();
  const asked = ask(await serverThat(() => stop.abort()), "srvr", { ...PATIENT, signal: stop.signal });
  await expect(asked).rejects.toMatchObject({ code: "ABORT_ERR" });
});

it.each([
  ["It has no leader.\n", "It has no leader."],
  ["yes\n", undefined],
  ["well is not executed because it is not in the whitelist.\n", undefined],
  ["HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n", undefined],
  ["", undefined],
])("the answer %j to `well` gives the reason %j", async (answer, why) => {
  expect(await whyNotServing(await serverThat((socket) => socket.end(answer)), PATIENT)).toBe(why);
});
