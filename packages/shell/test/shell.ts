/** For tests of the shell: one in the test's process, whose output is text. */
import { Writable } from "node:stream";
import { Output } from "../src/output.ts";
import { Shell, type ShellOptions } from "../src/shell.ts";

export interface TestShell extends AsyncDisposable {
  readonly shell: Shell;
  out: string;
  err: string;
  /** Runs lines, and returns what they print on both outputs, in order. */
  outputOf(...lines: readonly string[]): Promise<string>;
}

/** With `isTerminal`, the output has hints, and control characters are escaped. */
export function openShell(servers: string, options: Partial<ShellOptions> = {}, isTerminal = false): TestShell {
  let said = "";
  const into = (name: "out" | "err") =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        heard[name] += chunk.toString();
        said += chunk.toString();
        done();
      },
    });
  const output = new Output({
    out: into("out"),
    err: into("err"),
    outIsTerminal: isTerminal,
    errIsTerminal: isTerminal,
    colour: false,
  });
  const shell = new Shell({
    servers,
    version: "1.2.3",
    timeoutMs: 10_000,
    readOnly: false,
    connectOptions: {},
    keepsTrying: false,
    isInteractive: isTerminal,
    json: false,
    quiet: true,
    output,
    ...options,
  });
  const heard: TestShell = {
    shell,
    out: "",
    err: "",
    async outputOf(...lines) {
      said = "";
      for (const line of lines) await shell.execute(line);
      return said;
    },
    [Symbol.asyncDispose]: () => shell.close(),
  };
  return heard;
}
