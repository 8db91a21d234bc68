import type { SecurePort } from "@rookery/server";
import { expect, it } from "vitest";
import { run } from "../test/running.ts";

const handing = (fields: object): SecurePort => ({
  accept: (socket, serve) => serve(Object.assign(socket, fields)),
  close: () => {},
});

it.each([
  ["plain connections to a port that offers TLS", handing({}), 2],
  ["no connections with TLS", handing({ encrypted: true }), 0],
  ["nothing on a port without TLS", undefined, 0],
])("insecure_admin_count counts %s", async (_, secure, count) => {
  const { ask, command } = await run({}, { secure });
  await ask("/livez");
  expect(await command("monitor")).toMatchObject({ insecure_admin_count: count });
});
