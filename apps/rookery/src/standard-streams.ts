/**
 * The standard streams of the process. A command waits for their reader. A server must not, so its log takes over
 * standard error, and other messages join the log's queue, in order.
 */

export interface Redirection {
  write(text: string): void;
  /** Resolves when the process may exit. @param flushing - Resolves when Node's own streams are written. */
  finish(flushing: Promise<unknown>): Promise<void>;
}

let redirection: Redirection | undefined;

export function redirectStandardError(target: Redirection): void {
  redirection = target;
}

export function writeStandardError(text: string): void {
  (redirection ?? process.stderr).write(text);
}

/** Resolves when the process may exit. What a command has printed may still wait for a slow reader. */
export async function finishOutput(): Promise<void> {
  const flushing = Promise.all([process.stdout, process.stderr].map(flushed));
  await (redirection?.finish(flushing) ?? flushing);
}

/** Resolves when the reader has everything, or has gone. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    stream.write("", () => resolve());
  });
}
