import { spawnSync } from "node:child_process";
import { rookeryCommand } from "@rookery/testkit/server";
import { expect, it } from "vitest";

const HASH = "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=\n";

it.each([
  ["UTF-8 with a byte-order mark", Buffer.from("\ufeffann:secret\r\n"), { status: 0, stdout: HASH }],
  ["UTF-16", Buffer.from("\ufeffann:secret\r\n", "utf16le"), { status: 0, stdout: HASH }],
  ["Latin-1", Buffer.from("ann:café\n", "latin1"), { status: 2, stdout: "", stderr: expect.stringContaining("UTF-8") }],
])("digest hashes the password that was meant, or refuses it: %s", (_, input, outcome) => {
  const [program = "", ...words] = rookeryCommand(["digest"]);
  expect(spawnSync(program, words, { input, encoding: "utf8" })).toMatchObject(outcome);
});
