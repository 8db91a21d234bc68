import { expect, it, vi } from "vitest";
import { serviceInstance } from "./instance.ts";

vi.mock("node:os", async (original) => ({
  ...(await original<object>()),
  networkInterfaces() {
    throw new Error("uv_interface_addresses returned Unknown system error 97");
  },
}));

it("serviceInstance asks for an address if the process may not list the network interfaces", () => {
  expect(() => serviceInstance({ name: "s" })).toThrow(
    expect.objectContaining({ code: "BAD_ARGUMENTS", message: expect.stringContaining("give `address`") }),
  );
  expect(serviceInstance({ name: "s", address: "here" }).address).toBe("here");
});
