/** @rookery/credentials: key stores, JAAS files and Kerberos names. */
import { createSecureContext } from "node:tls";
import {
  createAuthority,
  identityOptions,
  issue,
  kerberosNamer,
  keyPkcs12,
  pemPair,
  readJaas,
  readKeyStore,
  subjectName,
  trustPkcs12,
} from "@rookery/credentials";
import { check, done, equal, failure, has } from "../../support.js";

await check("key stores", async () => {
  const today = { from: new Date(), to: new Date(Date.now() + 86_400_000) };
  const authority = createAuthority({ commonName: "Trial", ...today });
  const ann = issue(authority, { commonName: "ann", organization: "Example", ...today });
  const bytes = await keyPkcs12(ann, [authority.certificate], "ann", "changeit");
  const store = await readKeyStore(bytes, "changeit");
  createSecureContext(identityOptions(store));
  const chains = ({ entries }: typeof store) => entries.map(({ chain }) => chain.map(subjectName));
  equal(chains(store), [["CN=ann,O=Example", "CN=Trial"]]);
  const { trusted } = await readKeyStore(await trustPkcs12([authority.certificate], "changeit"), "changeit");
  equal(trusted.map(subjectName), ["CN=Trial"]);
  const { key, cert } = pemPair(ann);
  equal(chains(await readKeyStore(Buffer.from(key + cert), "")), [["CN=ann,O=Example"]]);
  has(await failure(() => readKeyStore(bytes, "wrong")), { name: "StoreError", code: "TLS" });
});

await check("readJaas and kerberosNamer", () => {
  const sections = readJaas('Server { a.Module required user_ann="secret"; };');
  equal([...sections.keys()], ["Server"]);
  has(sections.get("Server")?.[0], {
    module: "a.Module",
    flag: "required",
    options: new Map([["user_ann", "secret"]]),
  });
  const namer = kerberosNamer({ authToLocal: "RULE:[2:$1@$0]s/@.*//", removeHost: true, removeRealm: true });
  equal(namer("zk/host@EXAMPLE.ORG"), "zk");
});
done();
