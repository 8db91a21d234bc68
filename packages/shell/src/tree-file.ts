/**
 * Subtrees as files: a JSON document with one znode per line, in the order of the paths, so that a file of any size can
 * be written and read in parts. A file that was reformatted, or written by hand, is read as a whole, up to a limit.
 *
 *     {"format":"rookery-tree","version":1,"root":"/app","znodes":[
 *     {"path":"/","data":"text","acl":["world:anyone:cdrwa"]},
 *     {"path":"/a","data":{"base64":"AP8="}}
 *     ],"count":2}
 */
import { isUtf8 } from "node:buffer";
import { createReadStream, existsSync } from "node:fs";
import { open, readFile, rename, rm, stat } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { OPEN_ACL } from "@rookery/client";
import { decodeText, isUndecoded, NOT_TEXT, textLines } from "@rookery/credentials/internal";
import { unknownName } from "@rookery/protocol/internal";
import { aclEntryOf, aclText } from "./acl-text.ts";
import { dataJson, dataOfJson } from "./data-text.ts";
import { Failure } from "./failure.ts";
import { QUOTA_FIELDS, type Quota, type QuotaField } from "./quota.ts";
import { type Entries, type Entry, hasMask, masked, sameAcl } from "./tree-entry.ts";
import { comparePaths } from "./walk.ts";

const FORMAT = "rookery-tree";
const VERSION = 1;
/** The largest file that is read as a whole, since it does not have one znode per line. */
const UNSTREAMED_BYTES_MAX = 256 * 1024 * 1024;
const BUFFERED_CHARACTERS = 256 * 1024;
const FILE_KEYS = ["format", "version", "root", "znodes", "count", "comment", "$schema"];
const ZNODE_KEYS = ["path", "data", "acl", "sequence", "mode", "ttlMs", "quota", "written", "comment"];

interface ZnodeJson {
  readonly path?: unknown;
  readonly data?: unknown;
  readonly acl?: unknown;
  readonly sequence?: unknown;
  readonly mode?: unknown;
  readonly ttlMs?: unknown;
  readonly quota?: unknown;
  readonly written?: unknown;
}

/**
 * Writes beside the old file and replaces it at the end, so that a copy that fails leaves the old file. `-` is standard
 * output.
 */
export class TreeFileWriter {
  private readonly path: string;
  private readonly file: Awaited<ReturnType<typeof open>> | undefined;
  private readonly write: (text: string) => Promise<void>;
  private text: string;
  private count = 0;

  private constructor(
    path: string,
    root: string,
    file: Awaited<ReturnType<typeof open>> | undefined,
    write: (text: string) => Promise<void>,
  ) {
    this.path = path;
    this.file = file;
    this.write = write;
    this.text = `${JSON.stringify({ format: FORMAT, version: VERSION, root }).slice(0, -1)},"znodes":[`;
  }

  static async create(path: string, root: string, print: (text: string) => Promise<void>): Promise<TreeFileWriter> {
    if (path === "-") return new TreeFileWriter(path, root, undefined, print);
    // Only the owner may read the file, since ACLs and data may be secrets.
    const file = await open(`${path}.part`, "w", 0o600);
    return new TreeFileWriter(path, root, file, async (text) => {
      // Unlike `write`, this continues after a short write.
      await file.writeFile(text);
    });
  }

  async add(entry: Entry): Promise<void> {
    this.text += `${this.count++ === 0 ? "" : ","}\n${JSON.stringify(jsonOf(entry))}`;
    if (this.text.length > BUFFERED_CHARACTERS) await this.flush();
  }

  async end(): Promise<void> {
    this.text += `\n],"count":${this.count}}\n`;
    await this.flush();
    if (this.file === undefined) return;
    await this.file.sync();
    await this.file.close();
    await rename(`${this.path}.part`, this.path);
  }

  /** Removes the unfinished file, and leaves the old one. */
  async abandon(): Promise<void> {
    if (this.file === undefined) return;
    await this.file.close();
    await rm(`${this.path}.part`, { force: true });
  }

  private async flush(): Promise<void> {
    const { text } = this;
    this.text = "";
    await this.write(text);
  }
}

function jsonOf({ path, data, acl, sequence, mode, ttlMs, quota, writtenMs }: Entry): object {
  return {
    path,
    data: dataJson(data ?? new Uint8Array(), data === null),
    ...(sameAcl(acl, OPEN_ACL) ? {} : { acl: acl.map(aclText) }),
    ...((sequence ?? 0) === 0 ? {} : { sequence }),
    ...(mode === undefined ? {} : { mode }),
    ...(ttlMs === undefined ? {} : { ttlMs }),
    ...(quota === undefined ? {} : { quota }),
    ...(writtenMs === undefined ? {} : { written: `${new Date(writtenMs).toISOString()} ${checksumOf(data)}` }),
  };
}

/** Ties the time in `written` to the data. No server has written data that was edited in the file. */
function checksumOf(data: Buffer | null): string {
  return crc32(data ?? "").toString(16);
}

/** @throws Failure that names the line. */
export async function* entriesOfFile(path: string): Entries {
  if (path !== "-" && !existsSync(path))
    throw new Failure(`There is no file ${path}`, {
      hint: path.startsWith("/") ? `A name that ends in .json is a file: write zk:${path} for the znode.` : undefined,
    });
  const input = path === "-" ? process.stdin : createReadStream(path);
  let number = 0;
  let count = 0;
  let isEnded = false;
  let before: string | undefined;
  // Data may have the character U+FFFD itself, so that counts as a fault only if the bytes so far are not UTF-8.
  let isExact = true;
  const checked = async function* (strict = new TextDecoder("utf-8", { fatal: true })) {
    for await (const chunk of input) {
      try {
        strict.decode(chunk, { stream: true });
      } catch {
        isExact = false;
      }
      yield chunk;
    }
  };
  for await (const text of textLines(checked())) {
    const line = text.trim();
    number++;
    if (isExact ? text.includes("\0") : isUndecoded(text)) throw notUtf8(path, number);
    if (isEnded && line !== "") throw new Failure(`${path}, line ${number}: there is text after the end of the tree`);
    if (number === 1) {
      const isInLines = line.endsWith("[") && line.includes(`"${FORMAT}"`);
      if (!isInLines) {
        yield* entriesOfDocument(path);
        return;
      }
      checkDocument(parse(`${line}]}`, path, number), `${path}, line ${number}`);
    } else if (line.startsWith("]")) {
      const end = parse(`{"znodes":[${line}`, path, number) as { readonly count?: unknown };
      checkDocument(end, `${path}, line ${number}`);
      if (end.count !== undefined && end.count !== count)
        throw new Failure(`${path} is corrupt: it declares ${end.count} znodes, but has ${count}`);
      isEnded = true;
    } else if (line !== "") {
      const entry = entryOf(parse(line.replace(/,$/, ""), path, number) as ZnodeJson, `${path}, line ${number}`);
      if (before !== undefined && comparePaths(before, entry.path) >= 0)
        throw new Failure(`${path}, line ${number}: ${entry.path} must come before ${before}`, {
          hint: "Parents come before their children, and siblings in the order of their names. `jq . FILE` reformats the file so that any order is accepted.",
        });
      before = entry.path;
      count++;
      yield entry;
    }
  }
  if (!isEnded) throw new Failure(`${path} is truncated after line ${number}`);
}

/** Reads znodes in any order and any format. */
async function* entriesOfDocument(path: string): Entries {
  if (path === "-") throw new Failure("Standard input must have one znode per line, as `cp` writes it");
  const { size } = await stat(path);
  if (size > UNSTREAMED_BYTES_MAX)
    throw new Failure(`${path} is too large (${size} bytes) unless it has one znode per line, as \`cp\` writes it`);
  const bytes = await readFile(path);
  const { text } = decodeText(bytes);
  if (!isUtf8(bytes) && isUndecoded(text)) throw notUtf8(path, text.split(/\r\n?|\n/).findIndex(isUndecoded) + 1);
  const document = parse(text, path, undefined) as { readonly znodes?: unknown; readonly version?: unknown };
  if (!Array.isArray(document.znodes)) throw new Failure(`${path} has no list "znodes": it was not written by \`cp\``);
  checkDocument(document, path);
  const entries = document.znodes.map((each: ZnodeJson, at) => entryOf(each, `${path}, znode ${at + 1}`));
  entries.sort((a, b) => comparePaths(a.path, b.path));
  for (const [at, entry] of entries.entries()) {
    if (entry.path === entries[at - 1]?.path) throw new Failure(`${path} has ${entry.path} twice`);
    yield entry;
  }
}

function parse(text: string, path: string, line: number | undefined): object {
  const where = line === undefined ? path : `${path}, line ${line}`;
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null) return value;
  } catch (error) {
    throw new Failure(`${where} is not JSON: ${(error as Error).message}`);
  }
  throw new Failure(`${where} is not an object`);
}

/** The code page of such a file cannot be detected, and a wrong guess would store wrong data. */
function notUtf8(path: string, line: number): Failure {
  return new Failure(`${path}, line ${line} ${NOT_TEXT}`, {
    hint: 'Write other bytes as {"base64":"…"}.',
  });
}

/** A misspelt key would have no effect: without its `acl`, a znode is open to everybody. */
function checkKeys(value: object, known: readonly string[], kind: string, where: string): void {
  const unknown = Object.keys(value).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new Failure(`${where}: ${unknownName(unknown, `a key of ${kind}`, known)}`);
}

function checkDocument(document: object, where: string): void {
  const { version = VERSION, format = FORMAT } = document as Readonly<Record<string, unknown>>;
  if (format !== FORMAT) throw new Failure(`${where}: format is ${JSON.stringify(format)}, and must be "${FORMAT}"`);
  if (version !== VERSION)
    throw new Failure(`The file's version is ${JSON.stringify(version)}; this shell reads version ${VERSION}`);
  checkKeys(document, FILE_KEYS, "a tree file", where);
}

function entryOf(znode: ZnodeJson, where: string): Entry {
  const refuse = (what: string) => new Failure(`${where}: ${what}`);
  if (typeof znode !== "object" || znode === null) throw refuse('a znode must be an object such as {"path":"/a"}');
  checkKeys(znode, ZNODE_KEYS, "a znode", where);
  const { path, data = "", acl, sequence, mode, ttlMs, quota, written } = znode;
  if (typeof path !== "string" || !/^\/$|^(\/[^/]+)+$/.test(path)) throw refuse('path must be a path such as "/a/b"');
  const bytes = dataOfJson(data);
  if (bytes === undefined) throw refuse('data must be text, null or {"base64":"…"}');
  if (acl !== undefined && (!Array.isArray(acl) || acl.some((each) => typeof each !== "string")))
    throw refuse('acl must be a list such as ["world:anyone:cdrwa"]');
  if (sequence !== undefined && !(Number.isInteger(sequence) && (sequence as number) >= 0))
    throw refuse("sequence must be an integer");
  if (mode !== undefined && mode !== "container" && mode !== "ttl") throw refuse('mode must be "container" or "ttl"');
  if (
    (mode === "ttl") !== (ttlMs !== undefined) ||
    (ttlMs !== undefined && !(Number.isInteger(ttlMs) && Number(ttlMs) > 0))
  )
    throw refuse('ttlMs, above 0, belongs to mode "ttl"');
  if (quota !== undefined && !isQuota(quota))
    throw refuse(`quota must have integers for one or more of ${QUOTA_FIELDS.join(", ")}`);
  const [time = "", checksum] = typeof written === "string" ? written.split(" ") : [];
  if (written !== undefined && (checksum === undefined || Number.isNaN(Date.parse(time))))
    throw refuse("written must be a time and a checksum, as `cp` writes them. Remove it from an edited znode");
  const entries =
    acl === undefined ? OPEN_ACL : (acl as readonly string[]).flatMap((each) => aclEntryOf(each, refuse) ?? []);
  return {
    path,
    data: bytes,
    acl: entries,
    ...(hasMask(entries) && masked("replace each x in the file by the hash that rookery digest prints")),
    isEphemeral: false,
    sequence: sequence as number | undefined,
    writtenMs: checksum === checksumOf(bytes) ? Date.parse(time) : undefined,
    mode,
    ttlMs: ttlMs as number | undefined,
    quota,
  };
}

function isQuota(value: unknown): value is Quota {
  if (typeof value !== "object" || value === null) return false;
  const limits = Object.entries(value);
  const isLimit = ([field, limit]: [string, unknown]) =>
    QUOTA_FIELDS.includes(field as QuotaField) && Number.isSafeInteger(limit) && (limit as number) >= 0;
  return limits.length > 0 && limits.every(isLimit);
}
