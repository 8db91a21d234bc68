/** `rookery digest`: computes the hash that ACLs and `superDigest` hold in place of a password. */
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { digestId } from "@rookery/client";
import { isUndecoded, NOT_TEXT, textLines } from "@rookery/credentials/internal";
import type { Command } from "commander";

export function addDigest(program: Command, done: (code: number) => void): void {
  program
    .command("digest")
    .description("hash user:password for digest ACLs and superDigest")
    .argument("[credentials]", "user:password; prefer the prompt or a pipe, since other users can see command lines")
    .addHelpText("after", NOTES)
    .action(async (given: string | undefined) => {
      done(await digest(given ?? (await readLine())));
    });
}

async function digest(credentials: string): Promise<number> {
  if (isUndecoded(credentials)) {
    process.stderr.write(`The input ${NOT_TEXT}.\n`);
    return 2;
  }
  if (!/^[^:]+:./s.test(credentials)) {
    process.stderr.write("It must be user:password, such as super:secret.\n");
    return 2;
  }
  process.stdout.write(`${digestId(credentials)}\n`);
  return 0;
}

/** Reads a line of standard input. What a person types is not shown. */
async function readLine(): Promise<string> {
  const { stdin, stderr } = process;
  if (stdin.isTTY !== true) {
    for await (const line of textLines(stdin)) return line;
    return "";
  }
  stderr.write("user:password: ");
  const silent = new Writable({ write: (_chunk, _encoding, next) => next() });
  const lines = createInterface({ input: stdin, output: silent, terminal: true });
  try {
    for await (const line of lines) return line;
    return "";
  } finally {
    lines.close();
    stderr.write("\n");
  }
}

const NOTES = `
Examples:
  rookery digest                                          prompts for it
  echo ann:secret | rookery digest                        ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=
  setAcl /app digest:ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=:cdrwa     in the shell: grants access after \`addauth digest ann:secret\`
`;
