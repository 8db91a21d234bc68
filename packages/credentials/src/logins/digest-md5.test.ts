import { describe, expect, it } from "vitest";
import { CLIENT_SCOPE, DigestMd5Client, DigestMd5Server, directives, PEER_SCOPE } from "./digest-md5.ts";
import { SaslError } from "./exchange.ts";

const USERS = new Map([
  ["bob", "bobsecret"],
  ["jürgen", "pässword"],
  ['a"b', "東"],
]);
const NOTHING = Buffer.alloc(0);

function server(place = CLIENT_SCOPE): DigestMd5Server {
  return new DigestMd5Server(place, (user) => [USERS.get(user) ?? []].flat());
}

function login(user: string, password: string, change = (response: string) => response) {
  const asked = server();
  const client = new DigestMd5Client(CLIENT_SCOPE, user, password);
  const challenge = asked.step(NOTHING).token as Buffer;
  const response = change(client.answer(challenge).toString("latin1"));
  return { client, asked, last: asked.step(Buffer.from(response, "latin1")) };
}

describe("DIGEST-MD5", () => {
  it("the DIGEST-MD5 challenge has ZooKeeper's directives and a fresh nonce, whatever the first token", () => {
    const challenges = ["", "what"].map((token) => server().step(Buffer.from(token)).token?.toString());
    for (const challenge of challenges)
      expect(challenge).toMatch(/^realm="zk-sasl-md5",nonce="[\w+/]{40}",charset=utf-8,algorithm=md5-sess$/);
    expect(challenges[0]).not.toBe(challenges[1]);
  });

  it.each([...USERS])("DIGEST-MD5 admits %s, and proves that the server knows the password too", (user, password) => {
    const { client, last } = login(user, password);
    expect(last.user).toBe(user);
    expect(() => client.verify(last.token as Buffer)).not.toThrow();
    expect(() => client.verify(Buffer.from(`rspauth=${"0".repeat(32)}`))).toThrow(SaslError);
    expect(() => client.verify(NOTHING)).toThrow(SaslError);
  });

  it.each([
    ["a wrong password", () => login("bob", "wrong")],
    ["an unknown user", () => login("eve", "bobsecret")],
    ["a name that every object has", () => login("constructor", "x")],
    ["another service", () => login("bob", "bobsecret", (text) => text.replace("zookeeper/", "imap/"))],
    ["another realm", () => login("bob", "bobsecret", (text) => text.replace('realm="zk', 'realm="my'))],
    ["an old nonce", () => login("bob", "bobsecret", (text) => text.replace(/,nonce="./, ',nonce="~'))],
    ["a wish for encryption", () => login("bob", "bobsecret", (text) => text.replace("qop=auth", "qop=auth-conf"))],
    ["a directive twice", () => login("bob", "bobsecret", (text) => `${text},username="bob"`)],
    ["a wish for an identity that was not proved", () => login("bob", "bobsecret", (text) => `${text},authzid="x"`)],
    ["half a response", () => login("bob", "bobsecret", (text) => text.slice(0, 60))],
    ["a long response", () => login("bob", "bobsecret", (text) => text + ",x=".repeat(2000))],
    ["a token more", () => login("bob", "bobsecret").asked.step(NOTHING)],
    ["the proof for another port", () => server(PEER_SCOPE).step(NOTHING).token && wrongPlace()],
  ])("DIGEST-MD5 refuses %s", (_, attempt) => {
    expect(attempt).toThrow(SaslError);
  });

  function wrongPlace() {
    const asked = server(PEER_SCOPE);
    return new DigestMd5Client(CLIENT_SCOPE, "bob", "bobsecret").answer(asked.step(NOTHING).token as Buffer);
  }

  it("an unknown user and a wrong password get the same error, which never shows the password", () => {
    const messages = [() => login("bob", "hunter2"), () => login("eve", "hunter2")].map((attempt) => {
      try {
        attempt();
        return "";
      } catch (error) {
        return (error as Error).message;
      }
    });
    expect(messages[0]).toBe('user "bob" is not known, or the password is wrong');
    expect(messages[1]).toBe('user "eve" is not known, or the password is wrong');
  });

  it("quoted DIGEST-MD5 directives are parsed", () => {
    expect([...directives('a="x\\"y, z", b=1,c=""')]).toEqual([
      ["a", 'x"y, z'],
      ["b", "1"],
      ["c", ""],
    ]);
  });
});
