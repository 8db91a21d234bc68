/**
 * A file system whose writes stay in memory. With it a directory can be opened as a start opens it, with a torn tail
 * repaired and everything else, and not a byte of it changes.
 */
import { dirname, join, sep } from "node:path";
import { type File, type Files, unlessMissing } from "./files.ts";

/** What a name leads to: a stored file, with what was written to it since, or a file only in memory. */
interface Content {
  readonly stored: string | undefined;
  /** How many of the stored bytes still count. */
  storedBytes: number;
  size: number;
  writes: { readonly at: number; readonly bytes: Uint8Array }[];
}

export class UnwrittenFiles implements Files {
  readonly #files: Files;
  /** Names that were opened, made, renamed or removed. Undefined stands for a removed one. */
  readonly #names = new Map<string, Content | undefined>();
  readonly #madeDirectories = new Set<string>();
  readonly #moved: readonly [from: string, to: string] | undefined;

  /** @param moved - A directory that has another name on the disk: the name here, and that on the disk. */
  constructor(files: Files, moved?: readonly [from: string, to: string]) {
    this.#files = files;
    this.#moved = moved;
  }

  async open(path: string, mode: "existing" | "create"): Promise<File> {
    if (mode === "existing") return this.#fileOf(await this.#contentOf(path));
    const content: Content = { stored: undefined, storedBytes: 0, size: 0, writes: [] };
    this.#names.set(path, content);
    return this.#fileOf(content);
  }

  openSync(path: string): File {
    const known = this.#names.get(path);
    return known === undefined ? this.#files.openSync(this.#stored(path)) : this.#fileOf(known);
  }

  async size(path: string): Promise<number> {
    return (await this.#contentOf(path)).size;
  }

  async list(directory: string): Promise<string[]> {
    const listing = this.#files.list(this.#stored(directory));
    const stored = (await (this.#madeDirectories.has(directory) ? unlessMissing(listing) : listing)) ?? [];
    const names = new Set(stored.filter((name) => !this.#isGone(join(directory, name))));
    for (const [path, content] of this.#names) {
      if (content !== undefined && dirname(path) === directory) names.add(path.slice(directory.length + sep.length));
    }
    return [...names];
  }

  async rename(from: string, to: string): Promise<void> {
    this.#names.set(to, await this.#contentOf(from));
    this.#names.set(from, undefined);
  }

  async remove(path: string): Promise<void> {
    this.#names.set(path, undefined);
  }

  async removeFolder(path: string): Promise<void> {
    this.#names.set(path, undefined);
  }

  async makeFolder(path: string): Promise<void> {
    this.#madeDirectories.add(path);
  }

  async syncFile(): Promise<void> {}
  async syncFolder(): Promise<void> {}

  async freeBytes(): Promise<number> {
    return Number.POSITIVE_INFINITY;
  }

  #isGone(path: string): boolean {
    return this.#names.has(path) && this.#names.get(path) === undefined;
  }

  /** The path on the disk. */
  #stored(path: string): string {
    const [here, there] = this.#moved ?? [];
    if (here === undefined || there === undefined) return path;
    return path === here || path.startsWith(here + sep) ? there + path.slice(here.length) : path;
  }

  async #contentOf(path: string): Promise<Content> {
    const known = this.#names.get(path);
    if (known !== undefined) return known;
    if (this.#isGone(path)) throw Object.assign(new Error(`${path} was removed`), { code: "ENOENT", path });
    const stored = this.#stored(path);
    const size = await this.#files.size(stored);
    const content: Content = { stored, storedBytes: size, size, writes: [] };
    this.#names.set(path, content);
    return content;
  }

  #fileOf(content: Content): File {
    const stored = content.stored === undefined ? undefined : this.#files.openSync(content.stored);
    return new UnwrittenFile(content, stored);
  }
}

class UnwrittenFile implements File {
  readonly #content: Content;
  readonly #stored: File | undefined;

  constructor(content: Content, stored: File | undefined) {
    this.#content = content;
    this.#stored = stored;
  }

  async read(into: Uint8Array, position: number): Promise<number> {
    const wanted = this.#within(into, position, this.#content.size);
    await this.#stored?.read(this.#within(into, position, this.#content.storedBytes), position);
    return this.#finish(wanted, position);
  }

  readSync(into: Uint8Array, position: number): number {
    const wanted = this.#within(into, position, this.#content.size);
    this.#stored?.readSync(this.#within(into, position, this.#content.storedBytes), position);
    return this.#finish(wanted, position);
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    this.#content.writes.push({ at: position, bytes: Uint8Array.from(bytes) });
    this.#content.size = Math.max(this.#content.size, position + bytes.length);
  }

  async shorten(size: number): Promise<void> {
    const content = this.#content;
    content.size = size;
    content.storedBytes = Math.min(content.storedBytes, size);
    content.writes = content.writes.map(({ at, bytes }) => ({ at, bytes: bytes.subarray(0, Math.max(0, size - at)) }));
  }

  async close(): Promise<void> {
    await this.#stored?.close();
  }

  #within(into: Uint8Array, position: number, end: number): Uint8Array {
    return into.subarray(0, Math.max(0, Math.min(into.length, end - position)));
  }

  /** Puts what was written since over the stored bytes, and zeros where nothing was. */
  #finish(into: Uint8Array, position: number): number {
    into.fill(0, Math.max(0, this.#content.storedBytes - position));
    for (const { at, bytes } of this.#content.writes) {
      const from = Math.max(at, position);
      const to = Math.min(at + bytes.length, position + into.length);
      if (from < to) into.set(bytes.subarray(from - at, to - at), from - position);
    }
    return into.length;
  }
}
