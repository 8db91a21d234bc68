import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The root of the checkout. It is searched for, because a bundle has this code in another directory. */
export const REPOSITORY = rootAbove(fileURLToPath(import.meta.url));

/** @param {string} path @returns {string} */
function rootAbove(path) {
  if (existsSync(join(path, "pnpm-workspace.yaml"))) return path;
  if (dirname(path) === path) throw new Error("the test kit runs only inside a checkout");
  return rootAbove(dirname(path));
}
