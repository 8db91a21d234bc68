/** Which commit a change is compared with, and what its commits say about their cost. */
import { NotRun } from "@rookery/testkit/process";

/** Runs git with these words in the repository. Rejects if git fails. */
export type Git = (...words: readonly string[]) => Promise<string>;

export interface Revision {
  readonly commit: string;
  /** Why this one, for people. */
  readonly why: string;
}

const MAIN = ["refs/heads/main", "refs/remotes/origin/main"];
const DAY_SECONDS = 86_400;
/** As git's pathspecs. */
const SERVER_SOURCES = [
  "packages",
  "apps/rookery",
  "pnpm-lock.yaml",
  "tsconfig.base.json",
  "keep-const.mjs",
  ":!*.md",
  ":!*.test.ts",
];

/**
 * The commit to compare with: the one named, else where the branch left main. On main itself a push has many commits,
 * of which the parent would show the last one only: there it is the newest commit that is a day older.
 *
 * @throws NotRun if there is nothing to compare with.
 */
export async function revisionToCompare(git: Git, named: string | undefined): Promise<Revision> {
  if (named !== undefined) {
    return { commit: await commitOf(git, named), why: `named: ${named}` };
  }
  const head = await commitOf(git, "HEAD");
  const main = await existing(git, MAIN);
  const base = main.length === 0 ? head : (await git("merge-base", "HEAD", ...main).catch(() => head)).trim();
  if (base !== head) return { commit: base, why: "where this branch left main" };
  if ((await git("status", "--porcelain", "--untracked-files=no")) !== "")
    return { commit: head, why: "the last commit, without what is not committed" };
  const time = Number(await git("log", "-1", "--format=%ct"));
  const before = await git("rev-list", "-1", "--first-parent", `--before=${time - DAY_SECONDS}`, "HEAD");
  const commit = before.trim() || (await git("rev-list", "--first-parent", "HEAD")).trim().split("\n").at(-1);
  if (commit === undefined || commit === head) {
    throw new NotRun("there is no earlier commit; in a shallow clone: git fetch --unshallow");
  }
  return { commit, why: "main a day before its last commit" };
}

/** The cases that commits since then say they make slower, in trailers such as `Slower: writes, mixed`. */
export async function acceptedSlower(git: Git, since: string): Promise<readonly string[]> {
  const trailers = await git("log", "--format=%(trailers:key=Slower,valueonly)", `${since}..HEAD`);
  return trailers.split(/[\s,]+/).filter((word) => word !== "");
}

/** Whether the work tree differs from that commit in anything that the server is built from. */
export async function hasServerChanged(git: Git, since: string): Promise<boolean> {
  const changed = await git("diff", "--name-only", since, "--", ...SERVER_SOURCES);
  return changed.trim() !== "";
}

export async function commitOf(git: Git, name: string): Promise<string> {
  try {
    return (await git("rev-parse", "--verify", "--quiet", "--end-of-options", `${name}^{commit}`)).trim();
  } catch {
    throw new NotRun(`git knows no commit ${name} here`);
  }
}

async function existing(git: Git, refs: readonly string[]): Promise<readonly string[]> {
  const found = await Promise.all(
    refs.map((ref) =>
      git("rev-parse", "--verify", "--quiet", ref).then(
        () => [ref],
        () => [],
      ),
    ),
  );
  return found.flat();
}
