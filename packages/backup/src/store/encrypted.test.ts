import { testDirectory } from "@rookery/testkit/vitest";
import { armor, generateX25519Identity, identityToRecipient } from "age-encryption";
import { beforeEach, describe, expect, it } from "vitest";
import { bytesOf } from "../../test/world.ts";
import { encryptedStore } from "./encrypted.ts";
import { localDirectory } from "./local-directory.ts";

let directory: string;

beforeEach(() => {
  directory = testDirectory();
});

async function newKey(): Promise<{ readonly identity: string; readonly recipient: string }> {
  const identity = await generateX25519Identity();
  return { identity, recipient: await identityToRecipient(identity) };
}

async function* chunks(bytes: Buffer): AsyncGenerator<Buffer, void> {
  for (let at = 0; at < bytes.length; at += 50_021) yield bytes.subarray(at, at + 50_021);
}

const TEXT = Buffer.from("a backup ".repeat(30_000));

describe("an encrypted backup store", () => {
  it("a backup is encrypted to public keys, and decrypted with the secret key of any of them", async () => {
    const ann = await newKey();
    const bob = await newKey();
    const server = encryptedStore(localDirectory(directory), { recipients: [ann.recipient, bob.recipient] });
    await server.write("a", chunks(TEXT));
    expect((await server.list()).map(({ name }) => name)).toEqual(["a.age"]);
    expect((await bytesOf(localDirectory(directory).read("a.age"))).includes("backup")).toBe(false);
    for (const { identity } of [ann, bob]) {
      const reader = encryptedStore(localDirectory(directory), { identities: [identity] });
      expect((await bytesOf(reader.read("a.age"))).equals(TEXT)).toBe(true);
      expect((await bytesOf(reader.read("a.age", 200_000))).equals(TEXT.subarray(200_000))).toBe(true);
    }
  });

  it("a missing, wrong or malformed key is reported, and no secret key is shown", async () => {
    const own = await newKey();
    const other = await newKey();
    await encryptedStore(localDirectory(directory), { recipients: [own.recipient] }).write("a", chunks(TEXT));
    const read = (identities: string[]) =>
      bytesOf(encryptedStore(localDirectory(directory), { identities }).read("a.age"));
    await expect(read([])).rejects.toThrow("a.age is encrypted: specify the file with its secret key with --identity");
    await expect(read([other.identity])).rejects.toMatchObject({ code: "NO_KEY" });
    await expect(read(["AGE-SECRET-KEY-1"])).rejects.toMatchObject({ code: "BAD_KEY" });
    const swapped = encryptedStore(localDirectory(directory), { recipients: [own.identity] }).write("b", chunks(TEXT));
    const error = await swapped.catch((reason: Error) => reason);
    expect(error).toMatchObject({ code: "BAD_KEY" });
    expect((error as Error).message).not.toContain(own.identity);
  });

  it("decryption detects every changed and every missing byte", async () => {
    const { identity, recipient } = await newKey();
    const plain = localDirectory(directory);
    await encryptedStore(plain, { recipients: [recipient] }).write("a", chunks(TEXT));
    const bytes = await bytesOf(plain.read("a.age"));
    const reader = encryptedStore(plain, { identities: [identity] });
    const changed = Buffer.from(bytes);
    changed[bytes.length - 10_000] = (changed[bytes.length - 10_000] as number) ^ 1;
    for (const [at, damaged] of [changed, bytes.subarray(0, -1), bytes.subarray(0, 65_000)].entries()) {
      await plain.write(`${at}.age`, chunks(damaged));
      await expect(bytesOf(reader.read(`${at}.age`))).rejects.toMatchObject({ code: "DAMAGED" });
    }
    await expect(bytesOf(reader.read("none.age"))).rejects.toMatchObject({ code: "MISSING" });
  });

  it("armored files are read with either line ending, and their corruption is detected", async () => {
    const { identity, recipient } = await newKey();
    const plain = localDirectory(directory);
    await encryptedStore(plain, { recipients: [recipient] }).write("a", chunks(TEXT));
    const text = armor.encode(await bytesOf(plain.read("a.age")));
    let count = 0;
    const read = async (armored: string) => {
      await plain.write(`${++count}.age`, chunks(Buffer.from(armored)));
      return bytesOf(encryptedStore(plain, { identities: [identity] }).read(`${count}.age`));
    };
    for (const intact of [text, `\n ${text.replaceAll("\n", "\r\n")}\n`])
      expect((await read(intact)).equals(TEXT)).toBe(true);
    for (const corrupt of [text.slice(0, -10), `${text}more`, `${text.slice(0, 5000)}!${text.slice(5001)}`])
      await expect(read(corrupt)).rejects.toMatchObject({ code: "DAMAGED" });
  });

  it("an encrypted write leaves nothing behind if its source fails", async () => {
    const store = encryptedStore(localDirectory(directory), { recipients: [(await newKey()).recipient] });
    const failing = (async function* () {
      yield TEXT;
      throw new Error("the server is gone");
    })();
    await expect(store.write("a", failing)).rejects.toThrow("the server is gone");
    expect(await store.list()).toEqual([]);
  });
});
