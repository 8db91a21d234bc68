/**
 * Packs each published package as a release does, and has publint and Are the Types Wrong judge the archive. Run it
 * after a build.
 */
import { execSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { published, root } from "./published.mjs";

/** Our packages are ES modules only. */
const UNSUPPORTED = ["node10", "node16-cjs"];

const packages = published();
const archives = mkdtempSync(join(tmpdir(), "rookery-packed-"));
try {
  const filters = packages.map(({ manifest }) => `--filter=${manifest.name}`).join(" ");
  execSync(`pnpm ${filters} pack --pack-destination "${archives}"`, {
    cwd: root,
    encoding: "utf8",
    maxBuffer: 64 << 20,
  });
  for (const { manifest } of packages) {
    const name = `${manifest.name.replace("@", "").replace("/", "-")}-${manifest.version}.tgz`;
    const archive = new Uint8Array(readFileSync(join(archives, name)));
    const { messages, pkg } = await publint({ pack: { tarball: archive.buffer }, strict: true, level: "error" });
    const problems = messages.map((message) => formatMessage(message, pkg));
    if (manifest.exports !== undefined) problems.push(...(await wrongTypes(archive)));
    problems.push(...missingLicense(archive));
    for (const problem of problems) console.error(`${manifest.name}: ${problem}`);
    if (problems.length > 0) process.exitCode = 1;
  }
} finally {
  rmSync(archives, { recursive: true });
}

/**
 * pnpm adds the workspace's licence, unless the path of any packed file has that word in it.
 *
 * @param {Uint8Array} archive @returns {string[]}
 */
function missingLicense(archive) {
  const files = createPackageFromTarballData(archive);
  const text = files.tryReadFile(`/node_modules/${files.packageName}/LICENSE`);
  if (text === readFileSync(join(root, "LICENSE"), "utf8")) return [];
  return ["it lacks Rookery's LICENSE. Name the licences of bundled code THIRD-PARTY*.txt, or pnpm leaves ours out"];
}

/** @param {Uint8Array} archive @returns {Promise<string[]>} */
async function wrongTypes(archive) {
  const analysis = await checkPackage(createPackageFromTarballData(archive));
  if (!analysis.types) return ["it has no declarations"];
  return analysis.problems
    .filter((problem) => !("resolutionKind" in problem && UNSUPPORTED.includes(problem.resolutionKind)))
    .map((problem) => JSON.stringify(problem, (key, value) => (key === "trace" ? undefined : value)));
}
