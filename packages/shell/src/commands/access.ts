/** zkCli's commands for ACLs and authentication: getAcl, setAcl, addauth, whoami. */
import { isCoordinationError } from "@rookery/client";
import { aclText, permsText } from "../acl-text.ts";
import { intOf } from "../arguments.ts";
import type { Command } from "../command.ts";
import { failureOf } from "../failure.ts";
import { statJson, statLines } from "../stat-text.ts";
import { again, unlessGone, walkStats } from "../walk.ts";
import { aclFor } from "./nodes.ts";
import { checkPath } from "./paths.ts";

export const getAcl: Command = {
  name: "getAcl",
  usage: "[-s] path",
  summary: "show a znode's ACL",
  options: { s: { help: "stats" } },
  examples: { "getAcl /app": "" },
  argumentsMin: 1,
  async run({ options, words: [path = ""], zk, line, signal }) {
    const { acl, stat } = await zk.getAcl(checkPath(path), { signal });
    for (const { scheme, id, perms } of acl) line(`'${scheme},'${id}\n: ${permsText(perms)}`);
    if (options.has("s")) {
      for (const each of statLines(stat)) line(each);
    }
    return { path, acl: acl.map(aclText), stat: statJson(stat) };
  },
};

export const setAcl: Command = {
  name: "setAcl",
  usage: "[-s] [-v version] [-R] path acl",
  summary: "set a znode's ACL",
  options: {
    s: { help: "stats" },
    v: { value: "version", help: "only if its ACL has this version" },
    R: { help: "recursive" },
  },
  examples: {
    "setAcl /app world:anyone:r": "everyone may read; no one may change the data or the ACL",
    "setAcl /app auth::cdrwa": "all permissions for the identities added with `addauth`",
    "setAcl -R /app digest:ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=:cdrwa,world:anyone:r": "recursively",
  },
  argumentsMin: 2,
  async run({ options, words: [path = "", text = ""], zk, line, failed, progress, signal }) {
    const acl = aclFor(text, path);
    const version = options.has("v") ? intOf(options.get("v") as string, "-v") : -1;
    checkPath(path);
    if (!options.has("R")) {
      const stat = await zk.setAcl(path, acl, { version, signal });
      if (options.has("s")) {
        for (const each of statLines(stat)) line(each);
      }
      return { path, stat: statJson(stat) };
    }
    let count = 0;
    for await (const { path: at, value } of walkStats(zk, path, signal)) {
      try {
        const stat = await unlessGone(false, () => again(signal, () => zk.setAcl(at, acl, { version, signal })));
        // A znode that has gone needs no new ACL.
        if (stat === undefined) continue;
        count++;
        if (value.isRefused === true && stat.numChildren > 0)
          failed(`Insufficient permission to list the children of ${at}`);
      } catch (error) {
        // The other znodes are changed all the same, as in zkCli.
        if (!isCoordinationError(error, "NO_AUTH", "BAD_VERSION", "INVALID_ACL")) throw error;
        failed(failureOf(error).message);
      }
      if (count % 100 === 0) progress(`changed ${count}`);
    }
    return { path, changed: count };
  },
};

export const addauth: Command = {
  name: "addauth",
  usage: "scheme auth",
  summary: "add credentials to this session",
  options: {},
  examples: { "addauth digest ann:secret": "kept out of the history file" },
  words: ["digest"],
  argumentsMin: 1,
  argumentsMax: 2,
  async run({ words: [scheme = "", auth = ""], zk, shell }) {
    await zk.addAuth(scheme, auth);
    shell.rememberAuth(scheme, auth);
    return { scheme };
  },
};

export const whoami: Command = {
  name: "whoami",
  usage: "",
  summary: "show the identities of this session",
  options: {},
  examples: { whoami: "" },
  words: "none",
  async run({ zk, line, signal }) {
    const identities = await zk.whoAmI({ signal });
    line("Auth scheme: User");
    for (const { scheme, id } of identities) line(`${scheme}: ${id}`);
    return { identities };
  },
};
