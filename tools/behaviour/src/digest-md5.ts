/** The client's side of SASL's DIGEST-MD5. Source: RFC 2831, section 2.1.2. */

import { createHash } from "node:crypto";

const REALM = "zk-sasl-md5";
const URI = `zookeeper/${REALM}`;

export function responseTo(challenge: Buffer | null, user: string, password: string): Buffer {
  const [, nonce] = /nonce="([^"]+)"/.exec(`${challenge}`) ?? [];
  const md5 = (...parts: readonly (string | Buffer)[]) =>
    createHash("md5")
      .update(Buffer.concat(parts.map((part) => Buffer.from(part))))
      .digest();
  const secret = md5(md5(`${user}:${REALM}:${password}`), `:${nonce}:cnonce`).toString("hex");
  const request = md5(`AUTHENTICATE:${URI}`).toString("hex");
  const response = md5(`${secret}:${nonce}:00000001:cnonce:auth:${request}`).toString("hex");
  const fields = `username="${user}",realm="${REALM}",nonce="${nonce}",nc=00000001,cnonce="cnonce",digest-uri="${URI}"`;
  return Buffer.from(`charset=utf-8,${fields},response=${response},qop=auth`);
}
