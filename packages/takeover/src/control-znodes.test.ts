import { type Client, CoordinationError } from "@rookery/client";
import { expect, it } from "vitest";
import type { Status, View } from "./control-messages.ts";
import { ControlZnodes } from "./control-znodes.ts";

// kills mutation: forget-status-before-write
it("a server publishes its previous status again after a write whose reply was lost", async () => {
  const written: string[] = [];
  const client = {
    sessionId: 1n,
    exists: async () => ({ ephemeralOwner: 1n }),
    async set(_: string, text: string) {
      written.push((JSON.parse(text) as Status).stage);
      if (written.length === 2) throw new CoordinationError("TIMEOUT", "the reply is lost");
    },
  };
  const control = new ControlZnodes(client as unknown as Client, undefined);
  const status: Status = { id: 3, address: "host-3:2181", stage: "serving" };
  const view = { statuses: new Map([[3, status]]) } as unknown as View;
  await control.publish(status, view);
  await expect(control.publish({ ...status, stage: "member" }, view)).rejects.toThrow("the reply is lost");
  await control.publish(status, view);
  await control.publish(status, view);
  expect(written).toEqual(["serving", "member", "serving"]);
});
