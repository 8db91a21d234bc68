import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { outputOf } from "@rookery/testkit/process";
import { testDirectory } from "@rookery/testkit/vitest";
import { expect, it } from "vitest";
import { droppedSilently, writeDocumented } from "./documented.ts";

type Files = Readonly<Record<string, string>>;

const BUILT = "packages/locks/dist/index.js";
const CHANGELOG = "packages/locks/CHANGELOG.md";
const RELEASED = "## 1.0.0\n\nAdd `withLock`.\n";
const RELEASE: Files = {
  ".gitignore": "dist\n",
  "packages/locks/package.json": "{}",
  [BUILT]: "withLock tryLock onlyInProse onlyForContributors acquire",
  [CHANGELOG]: RELEASED,
  "packages/locks/README.md": "`withLock`, onlyInProse and `ofAnotherProduct`.\n```js\nacquire(tryLock)\n```\n",
  "CONTRIBUTING.md": "`onlyForContributors`",
  "apps/docs/pages/commands.md": "`--start-over`",
  "apps/docs/pages/image.md": "`ROOKERY_UID`",
  "packaging/image/start": "$ROOKERY_UID",
};
const WITHOUT_LOCK = { [BUILT]: "tryLock" };

function write(root: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

/** A built checkout at the commit of a release, and the directory with that release's list. */
async function released() {
  const root = testDirectory();
  const directory = testDirectory();
  write(root, RELEASE);
  const settings = ["user.name=test", "user.email=test", "commit.gpgSign=false"].flatMap((each) => ["-c", each]);
  for (const args of ["init", "add --all", "commit --message release"])
    await outputOf(["git", ...settings, ...args.split(" ")], { cwd: root });
  await writeDocumented(root, directory);
  return { root, directory };
}

it("lists the product's names that the user docs show as code", async () => {
  const { directory } = await released();
  expect(readFileSync(join(directory, "documented.txt"), "utf8")).toBe(
    "--start-over\nROOKERY_UID\ntryLock\nwithLock\n",
  );
});

it.for<[string, Files, string[]]>([
  ["nothing if nothing has changed", {}, []],
  ["a name that has left the build", WITHOUT_LOCK, ["withLock"]],
  ["a flag that has left a generated page", { "apps/docs/pages/commands.md": "" }, ["--start-over"]],
  ["a variable that has left the packaging", { "packaging/image/start": "" }, ["ROOKERY_UID"]],
  ["no name that a changeset mentions", { ...WITHOUT_LOCK, ".changeset/a.md": "Replace `withLock`." }, []],
  ["no name that a later version mentions", { ...WITHOUT_LOCK, [CHANGELOG]: `## 2.0.0\n\nwithLock\n${RELEASED}` }, []],
  [
    "a name that was added to a released version",
    { ...WITHOUT_LOCK, [CHANGELOG]: `${RELEASED}withLock` },
    ["withLock"],
  ],
  ["a name that is only part of a mentioned one", { ...WITHOUT_LOCK, ".changeset/a.md": "withLocks" }, ["withLock"]],
])("reports %s", async ([, changes, expected]) => {
  const { root, directory } = await released();
  write(root, changes);
  expect(await droppedSilently(root, "HEAD", directory)).toEqual(expected);
});
