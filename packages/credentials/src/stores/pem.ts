/** Reads PEM: keys and certificates as text, in one file and in any order. */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { StoreError } from "../der.ts";
import { chainOf } from "./chain.ts";
import type { KeyStore } from "./store-content.ts";

export function readPem(bytes: Buffer, password: string): KeyStore {
  const blocks = bytes.toString("latin1").match(/-----BEGIN ([A-Z0-9 ]+)-----[\s\S]+?-----END \1-----/g) ?? [];
  if (blocks.length === 0) throw new StoreError("it is not a PEM, PKCS12, JKS or BCFKS file");
  const certificates = blocks
    .filter((block) => /^-----BEGIN (X509 |TRUSTED )?CERTIFICATE-/.test(block))
    .map((block) => Buffer.from(new X509Certificate(block).raw));
  const keys = blocks.filter((block) => /^-----BEGIN [A-Z ]*PRIVATE KEY-/.test(block));
  const entries = keys.map((block) => {
    const key = privateKey(block, password);
    const own = certificates.find((one) => new X509Certificate(one).checkPrivateKey(key));
    return { alias: "", key, chain: chainOf(own, certificates) };
  });
  return { entries, trusted: certificates };
}

function privateKey(pem: string, password: string): KeyObject {
  try {
    return createPrivateKey({ key: pem, passphrase: password });
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    const encrypted = /ENCRYPTED/.test(pem);
    if (encrypted && /unsupported/i.test(`${code} ${message}`)) {
      throw new StoreError("its key uses legacy encryption; convert it: openssl pkcs8 -topk8 -in OLD -out NEW");
    }
    throw new StoreError(encrypted ? "the password does not decrypt its private key" : "its private key is corrupt");
  }
}

export function toPem(certificate: Uint8Array): string {
  return pemOf("CERTIFICATE", certificate);
}

export function pemOf(label: string, bytes: Uint8Array): string {
  const lines = Buffer.from(bytes)
    .toString("base64")
    .replace(/.{64}(?=.)/g, "$&\n");
  return `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
}
