import { readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { defineConfig } from "tsup";
import { KEEP_CONST } from "../../keep-const.mjs";
import { writeGeneratedTypes } from "./generated-types.mjs";

const { resolve } = createRequire(import.meta.url);
/** The dependencies that are bundled into dist/peer, so that users of the client alone need not install them. */
const BUNDLED = ["protobufjs", "long"];

export default defineConfig({
  entry: {
    "client/index": "src/client/index.ts",
    "peer/index": "src/peer/index.ts",
    internal: "src/internal.ts",
    "peer/internal": "src/peer/internal.ts",
    "size-text": "src/size-text.ts",
  },
  format: "esm",
  target: "es2022",
  sourcemap: true,
  plugins: [KEEP_CONST],
  clean: true,
  noExternal: BUNDLED,
  async onSuccess() {
    // The generated code's declarations are written by its generator; tsc refers to them and does not copy them.
    await writeGeneratedTypes("dist/peer/gen");
    const licenses = BUNDLED.map(async (name) => {
      const directory = name === "long" ? join(dirname(resolve("long")), "..") : dirname(resolve("protobufjs"));
      return `${name}\n\n${await readFile(join(directory, "LICENSE"), "utf8")}`;
    });
    await writeFile("dist/peer/THIRD-PARTY.txt", (await Promise.all(licenses)).join("\n\n"));
  },
});
