/** The built declarations, as the compiler of a user's project sees them. */
// needs: declarations
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { testDirectory } from "@rookery/testkit/vitest";
import ts from "typescript";
import { expect, it } from "vitest";

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

const withLockUsers = (lock: string, lease: string) => `
  (lease: ${lease}, real: ${lock}) => {
    class Timed extends ${lock} {
      override withLock<T>(act: (lease: ${lease}) => T | Promise<T>, options?: WaitOptions): Promise<T> {
        return super.withLock(act, options);
      }
    }
    const double: Pick<${lock}, "withLock"> = { withLock: async (act) => act(lease) };
    const either = (lock: ${lock} | Timed): Promise<bigint> => lock.withLock(({ token }) => token);
    const mock = (...[act]: Parameters<${lock}["withLock"]>) => act(lease);
    mock(({ workSignal }) => workSignal.aborted);
    const aborted: Promise<boolean> = real.withLock(({ workSignal }) => workSignal.aborted);
    // @ts-expect-error The lease keeps its type.
    real.withLock(({ workSignal }) => workSignal.nothing);
    // @ts-expect-error So does the function.
    real.withLock(5);
  };`;

const FILES = {
  "app.cts": `
    import type { Client } from "@rookery/client";
    import { Mutex } from "@rookery/recipes";
    import { startTestServer } from "@rookery/server/testing";
    import { createClient } from "@rookery/node-zookeeper-client";
    export const lock = (zk: Client) => new Mutex(zk, "/a");
    // @ts-expect-error The types are not any.
    lock(createClient("a"));
    // @ts-expect-error The same.
    startTestServer().then((server) => server.nothing);`,
  // Overrides and test doubles of `withLock`.
  "with-lock.mts": `
    import type { LockLease, MultiLease, WaitOptions, Work, WriteLease } from "@rookery/recipes";
    import { MultiLock, Mutex, Semaphore, WriteLock } from "@rookery/recipes";
    ${Object.entries({ Mutex: "LockLease", WriteLock: "WriteLease", Semaphore: "LockLease", MultiLock: "MultiLease" })
      .map(([lock, lease]) => withLockUsers(lock, `${lease} & Work`))
      .join("")}
    (lock: Mutex | WriteLock | Semaphore | MultiLock): Promise<boolean> =>
      lock.withLock(({ signal, workSignal }) => signal.aborted && workSignal.aborted);`,
  // Overrides and test doubles of `Locks.get`.
  "keys.mts": `
    import { type KeyLock, type Lock, Locks } from "@rookery/recipes";
    (fake: KeyLock, real: Locks) => {
      class Logged extends Locks {
        override get(key: string): KeyLock {
          return key === "" ? fake : super.get(key);
        }
      }
      const double: Pick<Locks, "get"> = { get: () => fake };
      const mocked: ReturnType<Locks["get"]> = fake;
      const asLock: Lock = real.get("a");
      const aborted: Promise<boolean> = real.get("a").withLock(({ workSignal }) => workSignal.aborted);
      const ids: Promise<string[]> = real.get("a").contenders().then((all) => all.map(({ id }) => id));
      // @ts-expect-error The lock keeps its type.
      real.get("a").nothing;
    };`,
  // A client is one type in both formats.
  "main.mts": `
    import { connect } from "@rookery/client";
    import { lock } from "./app.cjs";
    lock(await connect("a"));`,
};

it("a CommonJS project with module node16 compiles without skipLibCheck", { timeout: 300_000 }, () => {
  const project = testDirectory();
  mkdirSync(join(project, "node_modules"));
  symlinkSync(pathOf("../.."), join(project, "node_modules/@rookery"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(project, name), text);
  const program = ts.createProgram(
    Object.keys(FILES).map((name) => join(project, name)),
    {
      module: ts.ModuleKind.Node16,
      target: ts.ScriptTarget.ES2022,
      strict: true,
      types: ["node"],
      typeRoots: [pathOf("../node_modules/@types")],
    },
  );
  const errors = program
    .getSourceFiles()
    .filter(({ fileName }) => !fileName.includes("/node_modules/"))
    .flatMap((file) => program.getSemanticDiagnostics(file))
    .map(({ file, messageText }) => `${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, " ")}`);
  expect(errors).toEqual([]);
});
