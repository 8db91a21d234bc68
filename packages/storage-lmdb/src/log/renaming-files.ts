/**
 * The file system of an open log, whose files get their new suffix (`segment-names.ts`) while it is in use. Open files
 * are not affected, so appends go on meanwhile.
 *
 * **Invariant**: no call with a path overlaps the renaming, and afterwards an old path leads to the renamed file. So
 * work that began before, such as the preallocation of a spare, ends under the new name.
 */
import { join } from "node:path";
import { type File, type Files, statOf, unlessMissing } from "../directory/files.ts";
import { walPath } from "./segment-names.ts";

export class RenamingFiles implements Files {
  readonly #files: Files;
  readonly #calls = new Set<Promise<unknown>>();
  #renaming: Promise<void> | undefined;
  #isRenamed = false;

  constructor(files: Files) {
    this.#files = files;
  }

  /** The path that a file has now. */
  readonly pathOf = (path: string): string => (this.#isRenamed ? walPath(path) : path);

  /** Gives every file of the log its new suffix. Calls must not overlap. */
  renameAll(directory: string): Promise<void> {
    this.#renaming = this.#renameAll(directory).finally(() => {
      this.#renaming = undefined;
    });
    return this.#renaming;
  }

  open(path: string, mode: "existing" | "create"): Promise<File> {
    return this.#call(() => this.#files.open(this.pathOf(path), mode));
  }

  /** It cannot wait for the renaming, so it tries both names, in the order in which a file has them. */
  openSync(path: string): File {
    try {
      return this.#files.openSync(this.pathOf(path));
    } catch (error) {
      if (this.#renaming === undefined) throw error;
      return this.#files.openSync(walPath(path));
    }
  }

  size(path: string): Promise<number> {
    return this.#call(() => this.#files.size(this.pathOf(path)));
  }

  stat(path: string): ReturnType<typeof statOf> {
    return this.#call(() => statOf(this.#files, this.pathOf(path)));
  }

  list(directory: string): Promise<string[]> {
    return this.#call(() => this.#files.list(directory));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call(() => this.#files.rename(this.pathOf(from), this.pathOf(to)));
  }

  remove(path: string): Promise<void> {
    return this.#call(() => this.#files.remove(this.pathOf(path)));
  }

  syncFile(path: string): Promise<void> {
    return this.#call(() => this.#files.syncFile(this.pathOf(path)));
  }

  makeFolder(path: string): Promise<void> {
    return this.#files.makeFolder(path);
  }

  removeFolder(path: string): Promise<void> {
    return this.#files.removeFolder(path);
  }

  syncFolder(path: string): Promise<void> {
    return this.#files.syncFolder(path);
  }

  freeBytes(path: string): Promise<number> {
    return this.#files.freeBytes(path);
  }

  #call<T>(act: () => Promise<T>): Promise<T> {
    // mutation: calls-await-renaming
    if (this.#renaming !== undefined) return this.#renaming.then(() => this.#call(act));
    const call = act();
    const end = (): void => void this.#calls.delete(call);
    this.#calls.add(call);
    call.then(end, end);
    return call;
  }

  async #renameAll(directory: string): Promise<void> {
    // mutation: renaming-awaits-calls
    await Promise.allSettled(this.#calls);
    const names = (await unlessMissing(this.#files.list(directory))) ?? [];
    const paths = names.map((name) => join(directory, name)).filter((path) => walPath(path) !== path);
    for (const path of paths) await unlessMissing(this.#files.rename(path, walPath(path)));
    if (paths.length > 0) await this.#files.syncFolder(directory);
    this.#isRenamed = true;
  }
}
