/**
 * Wraps a store, and encrypts its objects in the age format. Any of the secret keys decrypts them, also with the `age`
 * tool. A server needs only the public keys, and cannot read its own backups.
 */

import { BackupError } from "@rookery/zookeeper-files";
import type { Decrypter, Encrypter } from "age-encryption";
import { unarmored } from "./armor.ts";
import type { ObjectStore } from "./object-store.ts";

export interface EncryptionKeys {
  /** Public keys, such as `age1…`. Each of them suffices. Without any, new objects are not encrypted. */
  readonly recipients?: readonly string[];
  /** Secret keys, such as `AGE-SECRET-KEY-1…`. */
  readonly identities?: readonly string[];
}

/** The suffix of encrypted objects. */
const ENCRYPTED = ".age";

/**
 * A store whose `write` adds `.age` to the name and encrypts, and whose `read` decrypts what has such a
 * name. `list` shows names as they are stored. An offset counts decrypted bytes, and all before it is read.
 */
export function encryptedStore(store: ObjectStore, { recipients = [], identities = [] }: EncryptionKeys): ObjectStore {
  return {
    name: store.name,
    list: () => store.list(),
    remove: (name) => store.remove(name),
    read: (name, from = 0) =>
      name.endsWith(ENCRYPTED) ? decrypted(store, name, from, identities) : store.read(name, from),
    async write(name, bytes, signal) {
      if (recipients.length === 0) return store.write(name, bytes, signal);
      const encrypter = await encrypterFor(recipients);
      await store.write(`${name}${ENCRYPTED}`, encrypted(encrypter, bytes), signal);
    },
  };
}

/** @throws {@link BackupError} `BAD_KEY` for a text that is no public key. */
async function encrypterFor(recipients: readonly string[]): Promise<Encrypter> {
  const { Encrypter } = await import("age-encryption");
  const encrypter = new Encrypter();
  for (const recipient of recipients) {
    try {
      encrypter.addRecipient(recipient);
    } catch (cause) {
      // The message omits the value, which may be a secret key.
      const shown = recipient.startsWith("age1")
        ? `${recipient} is no`
        : "A public key of age begins with age1, and this is no";
      throw new BackupError("BAD_KEY", `${shown} public key. age-keygen prints one for each new key.`, { cause });
    }
  }
  return encrypter;
}

async function* encrypted(encrypter: Encrypter, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  yield* await encrypter.encrypt(streamOf(bytes));
}

async function* decrypted(
  store: ObjectStore,
  name: string,
  from: number,
  identities: readonly string[],
): AsyncGenerator<Uint8Array, void> {
  const path = `${store.name.replace(/\/$/, "")}/${name}`;
  if (identities.length === 0)
    throw new BackupError("NO_KEY", `${path} is encrypted: specify the file with its secret key with --identity.`);
  const decrypter = await decrypterFor(identities);
  let skip = from;
  let source: Error | undefined;
  const bytes = (async function* () {
    try {
      yield* store.read(name);
    } catch (error) {
      source = error as Error;
      throw error;
    }
  })();
  try {
    for await (const chunk of await decrypter.decrypt(streamOf(unarmored(bytes)))) {
      if (chunk.length > skip) yield chunk.subarray(skip);
      skip = Math.max(0, skip - chunk.length);
    }
  } catch (cause) {
    if (source !== undefined) throw source;
    const { message } = cause as Error;
    if (/no identity matched/.test(message))
      throw new BackupError(
        "NO_KEY",
        `${path} is encrypted for another key than those given, and cannot be read without that key.`,
        { cause },
      );
    throw new BackupError("DAMAGED", `${path} is corrupt: ${message}.`, { cause });
  }
}

async function decrypterFor(identities: readonly string[]): Promise<Decrypter> {
  const { Decrypter } = await import("age-encryption");
  const decrypter = new Decrypter();
  for (const identity of identities) {
    try {
      decrypter.addIdentity(identity);
    } catch {
      throw new BackupError("BAD_KEY", "A secret key is malformed. An age secret key begins with AGE-SECRET-KEY-1.");
    }
  }
  return decrypter;
}

/** Chunks are pulled on demand. */
function streamOf(bytes: AsyncIterable<Uint8Array>): ReadableStream<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        const next = await chunks.next();
        if (next.done === true) controller.close();
        else controller.enqueue(next.value);
      },
      async cancel() {
        await chunks.return?.();
      },
    },
    { highWaterMark: 0 },
  );
}
