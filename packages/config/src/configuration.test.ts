import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readerOf } from "../test/files.ts";
import { type Configuration, configure } from "./configuration.ts";
import type { ConfigurationInput } from "./input.ts";
import { dashed, SETTING_KEYS, toOptions, variableOf } from "./settings.ts";

interface Given extends Partial<Pick<ConfigurationInput, "flags" | "numberedFlags" | "variables">> {
  readonly file?: string;
  /** Other files, by path. */
  readonly files?: Readonly<Record<string, string>>;
}

function inputOf({ file, files = {}, ...rest }: Given): ConfigurationInput {
  const read = readerOf(files);
  const zooCfg = file === undefined ? undefined : { path: "zoo.cfg", text: file };
  return { flags: {}, variables: {}, read, ...rest, file: zooCfg };
}

function accepted(input: Given): Configuration {
  const outcome = configure(inputOf(input));
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.problems));
  return outcome.configuration;
}

/** The problems, each as: place | key = value | message. */
function refused(input: Given | string): readonly string[] {
  const outcome = configure(inputOf(typeof input === "string" ? { file: input } : input));
  return outcome.ok ? [] : outcome.problems.map((it) => `${it.place} | ${it.key} = ${it.value} | ${it.message}`);
}

describe("names", () => {
  it("the names of flags and environment variables follow from the key", () => {
    const named = Object.fromEntries(SETTING_KEYS.map((key) => [key, `${dashed(key)} ${variableOf(key)}`]));
    expect(named).toMatchObject({
      tickTime: "tick-time ROOKERY_TICK_TIME",
      skipACL: "skip-acl ROOKERY_SKIP_ACL",
      quorumListenOnAllIPs: "quorum-listen-on-all-ips ROOKERY_QUORUM_LISTEN_ON_ALL_IPS",
      "jute.maxbuffer": "jute-maxbuffer ROOKERY_JUTE_MAXBUFFER",
      "4lw.commands.whitelist": "4lw-commands-whitelist ROOKERY_4LW_COMMANDS_WHITELIST",
      "DigestAuthenticationProvider.superDigest":
        "digest-authentication-provider-super-digest ROOKERY_DIGEST_AUTHENTICATION_PROVIDER_SUPER_DIGEST",
      "znode.container.maxNeverUsedIntervalMs":
        "znode-container-max-never-used-interval-ms ROOKERY_ZNODE_CONTAINER_MAX_NEVER_USED_INTERVAL_MS",
    });
    expect(new Set(Object.values(named)).size).toBe(SETTING_KEYS.length);
  });
});

describe("the case of a value", () => {
  it.each([
    ["logLevel", "WARN", "warn"],
    ["logLevel", "Warning", "warn"],
    ["logLevel", "TRACE", "debug"],
    ["logLevel", "OFF", "silent"],
    ["audit.format", "JSON", "json"],
    ["metricsProvider.jmxNames", "Off", "off"],
  ])("the case of the value is ignored in %s=%s", (key, text, value) => {
    expect(accepted({ file: `dataDir=/data\n${key}=${text}` }).values).toMatchObject({ [key]: value });
  });

  it("skipACL is case-sensitive, as in ZooKeeper, so YES is refused", () => {
    expect(refused("skipACL=YES")).toEqual(["zoo.cfg:1 | skipACL = YES | must be yes or no"]);
  });
});

describe("precedence", () => {
  const file = "tickTime=1000\nclientPort=1001\ndataDir=/file";
  const variables = { ROOKERY_CLIENT_PORT: "2002", ROOKERY_DATA_DIR: "/variable" };

  it("a flag overrides a variable, which overrides the file, which overrides the default", () => {
    const { values, origins } = accepted({ file, variables, flags: { dataDir: "/flag" } });
    expect(values).toEqual({ tickTime: 1000, clientPort: 2002, dataDir: "/flag" });
    expect([...origins.values()].map(({ key, place }) => `${key}: ${place}`)).toEqual([
      "tickTime: zoo.cfg:1",
      "clientPort: variable ROOKERY_CLIENT_PORT",
      "dataDir: flag --data-dir",
    ]);
  });

  it("an overridden value is still validated", () => {
    expect(refused({ file: "tickTime=soon", flags: { tickTime: "2000" } })).toEqual([
      "zoo.cfg:1 | tickTime = soon | must be a whole number of milliseconds from 1 to 2147483647",
    ]);
  });

  it("an empty environment variable counts as unset", () => {
    expect(accepted({ variables: { ROOKERY_TICK_TIME: "" } }).values).toEqual({});
  });

  it("a flag without a value means true", () => {
    expect(accepted({ flags: { enforceQuota: true, skipACL: true } }).values).toEqual({
      enforceQuota: true,
      skipACL: "yes",
    });
  });

  it("the later of two equal keys in a file wins, with a warning if they differ", () => {
    const { values, warnings } = accepted({ file: "tickTime=1\ntickTime=2\nclientPort=3\nclientPort=3" });
    expect(values).toEqual({ tickTime: 2, clientPort: 3 });
    expect(warnings).toEqual(["tickTime is set twice: zoo.cfg:2 overrides zoo.cfg:1"]);
  });
});

describe("the server's options", () => {
  const options = (file: string) => toOptions(accepted({ file }).values).server;

  it("no option is set if no setting is given", () => {
    expect(toOptions({})).toEqual({ server: {}, ensemble: {}, engine: {} });
  });

  it("every setting becomes an option of the server", () => {
    expect(
      options(`
        clientPort=2182
        clientPortAddress=10.0.0.1
        clientPortListenBacklog=5
        tickTime=2000
        minSessionTimeout=4000
        maxSessionTimeout=40000
        maxClientCnxns=0
        maxCnxns=7
        jute.maxbuffer=0x400000
        globalOutstandingLimit=10
        outputBytesPause=64k
        outputBytesMax=1m
        nio.sessionlessCnxnTimeout=5000
        extendedTypesEnabled=FALSE
        znode.container.checkIntervalMs=1
        znode.container.maxPerMinute=2
        znode.container.maxNeverUsedIntervalMs=0
        enforceQuota=true
        skipACL=yes
        DigestAuthenticationProvider.enabled=false
        DigestAuthenticationProvider.superDigest=super:xQJmxLMiHGwaqBvst5y6rkB6HQs=
        DigestAuthenticationProvider.digestAlg=SHA-256
        enforce.auth.enabled=true
        enforce.auth.schemes=super, x509
        4lw.commands.whitelist=ruok, mntr
        reconfigEnabled=true
        cacheBytesMax=1g
      `),
    ).toEqual({
      clientPort: 2182,
      clientPortAddress: "10.0.0.1",
      clientPortListenBacklog: 5,
      tickTimeMs: 2000,
      minSessionTimeoutMs: 4000,
      maxSessionTimeoutMs: 40_000,
      maxClientConnections: 0,
      maxConnections: 7,
      frameBytesMax: 4_194_304,
      globalOutstandingLimit: 10,
      outputBytesPause: 65_536,
      outputBytesMax: 1_048_576,
      sessionlessTimeoutMs: 5000,
      extendedTypes: false,
      containerCheckIntervalMs: 1,
      containersPerMinuteMax: 2,
      containerNeverUsedMs: 0,
      enforceQuota: true,
      skipAcl: true,
      digestEnabled: false,
      superDigest: "super:xQJmxLMiHGwaqBvst5y6rkB6HQs=",
      digestAlgorithm: "sha256",
      enforceAuthSchemes: ["super", "x509"],
      fourLetterWords: ["ruok", "mntr"],
      reconfigEnabled: true,
      cacheBytesMax: 1_073_741_824,
    });
  });

  it("ZooKeeper's -1 selects the default", () => {
    const file = "clientPortAddress=h\nminSessionTimeout=-1\nmaxSessionTimeout=-1\nclientPortListenBacklog=-1";
    expect(options(file)).toEqual({ clientPortAddress: "h" });
    expect(options("maxClientCnxns=-1\nmaxCnxns=-1")).toEqual({ maxClientConnections: 0, maxConnections: 0 });
  });

  it("an IPv6 address loses its brackets, and an address needs no port", () => {
    expect(options("clientPortAddress=[::1]")).toEqual({ clientPortAddress: "::1" });
    expect(refused("clientPortAddress=127.0.0.1:2181")).toHaveLength(1);
  });

  it("* allows all four-letter words", () => {
    expect(options("4lw.commands.whitelist=*")).toMatchObject({ fourLetterWords: "*" });
  });
});

describe("refusals", () => {
  it("all problems are reported at once, each with its location and the allowed values", () => {
    const input = {
      file: "tickTime=soon\nclientPort=65536\nreconfigEnabled=yes",
      variables: { ROOKERY_MAX_CLIENT_CNXNS: "-5" },
      flags: { skipACL: "maybe" },
    };
    expect(refused(input)).toEqual([
      "zoo.cfg:1 | tickTime = soon | must be a whole number of milliseconds from 1 to 2147483647",
      "zoo.cfg:2 | clientPort = 65536 | must be a port number from 0 to 65535",
      "zoo.cfg:3 | reconfigEnabled = yes | must be true or false",
      "variable ROOKERY_MAX_CLIENT_CNXNS | maxClientCnxns = -5 | must be a whole number from 0 to 2147483647, or -1 for no limit",
      "flag --skip-acl | skipACL = maybe | must be yes or no",
    ]);
  });

  it("unknown settings warn, fail with strictConfig, and come with a suggestion", () => {
    const file = "tikTime=1\nticktime=1\nsnapcount=1\nfrobnicate=1\nznode.container.checkInterval=1";
    expect(accepted({ file: `${file}\n4lw.commands.whitelist=ruok,ruko,lsnp` }).warnings).toEqual([
      "tikTime is not a setting and has no effect: did you mean tickTime? (zoo.cfg:1)",
      "ticktime is not a setting and has no effect: did you mean tickTime? (zoo.cfg:2)",
      "snapcount is not a setting and has no effect: did you mean snapCount? (zoo.cfg:3)",
      "frobnicate is not a setting and has no effect (zoo.cfg:4)",
      "znode.container.checkInterval is not a setting and has no effect: did you mean znode.container.checkIntervalMs? (zoo.cfg:5)",
      '4lw.commands.whitelist: "ruko" is not a four-letter word: did you mean ruok? (zoo.cfg:6)',
    ]);
    expect(refused({ file: "4lw.commands.whitelist=ruok,ruko", flags: { strictConfig: true } })).toEqual([
      'zoo.cfg:1 | 4lw.commands.whitelist = ruok,ruko | "ruko" is not a four-letter word: did you mean ruok?',
    ]);
    expect(refused({ file, flags: { strictConfig: true } })).toEqual([
      "zoo.cfg:1 | tikTime = 1 | is not a setting: did you mean tickTime?",
      "zoo.cfg:2 | ticktime = 1 | is not a setting: did you mean tickTime?",
      "zoo.cfg:3 | snapcount = 1 | is not a setting: did you mean snapCount?",
      "zoo.cfg:4 | frobnicate = 1 | is not a setting",
      "zoo.cfg:5 | znode.container.checkInterval = 1 | is not a setting: did you mean znode.container.checkIntervalMs?",
    ]);
  });

  it("a misspelt dataDir is always refused, since the data would go to another directory", () => {
    expect(refused("datadir=/data")).toEqual(["zoo.cfg:1 | datadir = /data | is not a setting: did you mean dataDir?"]);
    expect(refused({ variables: { ROOKERY_DATADIR: "/data" } })).toHaveLength(1);
    expect(accepted({ file: "datadir=/data\ndataDir=/data" }).warnings).toHaveLength(1);
  });

  it("a refusal points out shell or editor syntax in a value", () => {
    expect(refused("tickTime=2000 # two seconds\nmaxClientCnxns=7;\nclientPort=$PORT")).toEqual([
      expect.stringContaining(
        "; a # after a value is part of the value, not a comment: move the comment to its own line",
      ),
      expect.stringContaining("; a value ends at the end of its line: remove the ;"),
      expect.stringContaining("; environment variables are not expanded here"),
    ]);
    expect(refused({ variables: { ROOKERY_MYID: "1", ROOKERY_MEMBERS: "1=a:1:2;5;2=b:1:2;5" } })).toEqual([
      "variable ROOKERY_MEMBERS | server.1 = a:1:2;5;2=b:1:2;5 | names several servers: separate them with spaces or commas",
    ]);
  });

  it("TLS settings become options, separately for clients and for peers", () => {
    const { values } = accepted({
      file: `secureClientPort=2281
ssl.keyStore.location=/k
ssl.protocol=TLSv1.3
ssl.clientAuth=WANT
ssl.trustStore.passwordPath=/p
client.certReload=true
ssl.quorum.keyStore.location=/q
ssl.quorum.enabledProtocols=TLSv1.2,TLSv1.3,SSLv2Hello
ssl.quorum.ciphersuites=TLS_AES_128_GCM_SHA256`,
    });
    expect(toOptions(values)).toEqual({
      server: {
        secureClientPort: 2281,
        tls: {
          keyStore: "/k",
          protocols: ["TLSv1.3"],
          clientAuth: "want",
          trustStorePasswordPath: "/p",
          reload: true,
        },
      },
      ensemble: {
        tls: { keyStore: "/q", protocols: ["TLSv1.2", "TLSv1.3"], cipherSuites: ["TLS_AES_128_GCM_SHA256"] },
      },
      engine: {},
    });
  });

  it("TLS settings that Node does not support are refused with an alternative", () => {
    expect(refused("ssl.context.supplier.class=a.B\nssl.quorum.allowReverseDnsLookup=true")).toEqual([
      expect.stringContaining("name a key store and a trust store"),
      expect.stringContaining("to the certificate"),
    ]);
    expect(refused("ssl.enabledProtocols=SSLv3")).toHaveLength(1);
  });

  it("contradictory settings are refused", () => {
    expect(refused("tickTime=1000\nmaxSessionTimeout=1500")).toEqual([
      "zoo.cfg:2 | maxSessionTimeout = 1500 | leaves no session timeout: the shortest would be 2000 ms and the longest 1500 ms",
    ]);
    expect(refused("enforce.auth.enabled=true")).toEqual([
      "zoo.cfg:1 | enforce.auth.enabled = true | requires enforce.auth.schemes, the schemes with which clients must authenticate",
    ]);
    expect(refused("outputBytesPause=2m\noutputBytesMax=1m")).toEqual([
      "zoo.cfg:1 | outputBytesPause = 2m | must not exceed outputBytesMax (1048576)",
    ]);
  });

  it("a problem with a secret value is marked as secret", () => {
    const outcome = configure(inputOf({ file: "DigestAuthenticationProvider.superDigest=hunter2" }));
    expect(outcome).toMatchObject({ ok: false, problems: [{ secret: true }] });
  });

  it("a malformed property is reported with its line", () => {
    expect(refused("tickTime=1\ndataDir=C:\\users\n")).toEqual([
      "zoo.cfg:2 |  =  | \\u must be followed by four hexadecimal digits (a plain backslash is \\\\)",
    ]);
  });
});

describe("ZooKeeper's other keys", () => {
  it("ZooKeeper's keys that have no effect here are accepted", () => {
    const file = `
      initLimit=10
      syncLimit=5
      snapCount=100000
      autopurge.snapRetainCount=3
      autopurge.purgeInterval=1
      metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
      admin.serverPort=0
      admin.enableServer=true
      serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
      quorumListenOnAllIPs=true
      authProvider.1=org.apache.zookeeper.server.auth.DigestAuthenticationProvider
      electionAlg=3
      peerType=participant
      sslQuorum=false
    `;
    const { withoutEffect, values } = accepted({ file });
    expect(withoutEffect.map(({ key }) => key)).toEqual([
      "snapCount",
      "autopurge.snapRetainCount",
      "autopurge.purgeInterval",
      "serverCnxnFactory",
      "electionAlg",
      // These are settings of ensembles, and this server is standalone.
      "peerType",
      "initLimit",
      "syncLimit",
      "quorumListenOnAllIPs",
      "sslQuorum",
    ]);
    expect(values).toEqual({
      authProvider: ["org.apache.zookeeper.server.auth.DigestAuthenticationProvider"],
      "admin.serverPort": 0,
      "admin.enableServer": true,
      "metricsProvider.className": true,
    });
  });

  it("a single server line is accepted, and its client address counts", () => {
    expect(accepted({ file: "server.1=localhost:2888:3888;2183" }).values).toEqual({ clientPort: 2183 });
    expect(accepted({ file: "server.1=localhost:2888:3888" }).withoutEffect).toHaveLength(1);
    expect(accepted({ file: "server.3=a:1:2:participant;10.0.0.1:2184" }).values).toEqual({
      clientPort: 2184,
      clientPortAddress: "10.0.0.1",
    });
    expect(accepted({ file: "server.1=[::1]:2888:3888;[::1]:2184" }).values).toMatchObject({
      clientPortAddress: "::1",
    });
    expect(refused("clientPort=2181\nserver.1=localhost:2888:3888;2183")).toEqual([
      "zoo.cfg:1 | clientPort = 2181 | contradicts server.1 = localhost:2888:3888;2183 (zoo.cfg:2): remove one of them",
    ]);
    expect(refused("server.1=a:1:2:observer")).toEqual([
      "zoo.cfg:1 | server.1 = a:1:2:observer | a standalone server cannot be an observer",
    ]);
    expect(refused("peerType=observer")).toHaveLength(1);
    expect(accepted({ file: "server.1=a:1:2;2183", flags: { clientPort: "7" } }).values).toEqual({ clientPort: 7 });
    expect(accepted({ file: "clientPort=7", numberedFlags: { server: ["1=a:1:2;2183"] } }).values).toEqual({
      clientPort: 2183,
    });
  });
});

describe("an ensemble", () => {
  const lines = "server.1=a:2888:3888;2181\nserver.2=b:2888:3888;2182\nserver.3=c:2888:3888:observer;10.0.0.3:2183\n";
  const myid = (text: string) => ({ "/data/myid": text });
  const member = (file: string, id = "1") =>
    accepted({ file: `${lines}dataDir=/data\n${file}`, files: myid(`${id}\n`) });

  it("an ensemble's options default to the values of ZooKeeper's sample file", () => {
    const { ensemble, values, withoutEffect } = member("", "3");
    expect(ensemble).toEqual({
      sid: 3,
      members: [
        expect.objectContaining({ sid: 1, host: "a", role: "participant", clientPort: 2181 }),
        expect.objectContaining({ sid: 2, host: "b", peerPort: 2888, electionPort: 3888 }),
        expect.objectContaining({ sid: 3, host: "c", role: "observer", clientHost: "10.0.0.3", weight: 1, group: 0 }),
      ],
      initLimit: 10,
      syncLimit: 5,
      electionTimeoutMs: undefined,
      listenOnAllIps: false,
      multiAddress: false,
      standaloneEnabled: true,
      readOnly: false,
      localSessions: false,
      localSessionsUpgrading: false,
      leaderServes: true,
      autocreate: true,
      listenAttempts: 3,
      secure: false,
      secureAndPlain: false,
    });
    // The server's own line says where clients connect.
    expect(values).toMatchObject({ clientPort: 2183, clientPortAddress: "10.0.0.3" });
    expect(withoutEffect).toEqual([]);
  });

  it("every ensemble setting becomes an option of the server", () => {
    const file = `initLimit=7
      syncLimit=3
      electionTimeout=1500
      quorumListenOnAllIPs=true
      zookeeper.readonlymode.enabled=true
      localSessionsEnabled=true
      localSessionsUpgradingEnabled=true
      leaderServes=no
      db.autocreate=false
      electionPortBindRetry=0
      weight.1=2
      group.1=1:2`;
    const { ensemble } = member(file);
    expect(ensemble).toMatchObject({
      initLimit: 7,
      syncLimit: 3,
      electionTimeoutMs: 1500,
      listenOnAllIps: true,
      readOnly: true,
      localSessions: true,
      localSessionsUpgrading: true,
      leaderServes: false,
      autocreate: false,
      listenAttempts: 0,
    });
    expect(ensemble?.members.map(({ weight, group }) => [weight, group])).toEqual([
      [2, 1],
      [1, 1],
      [1, 0],
    ]);
  });

  it("ZooKeeper's tuning keys for its own replication cause no warning", () => {
    const keys = ["cnxTimeout", "tcpKeepAlive", "quorumCnxnTimeoutMs", "syncEnabled"];
    keys.push("connectToLearnerMasterLimit", "leader.maxTimeToWaitForEpoch", "electionAlg");
    const { withoutEffect } = member(keys.map((key) => `${key}=3`).join("\n"));
    expect(withoutEffect.map(({ key }) => key)).toEqual(keys);
  });

  it("members may come from flags and variables, and only the source with the highest precedence counts", () => {
    const sids = (saying: Given) => {
      const { ensemble } = accepted({ flags: { myid: "2" }, ...saying });
      return ensemble?.members.map(({ sid, host }) => `${sid}=${host}`).join(" ");
    };
    const numberedFlags = { server: ["2=f:1:2;5", "4=g:1:2;6"] };
    const variables = { ROOKERY_MEMBERS: "1=v:1:2;5, server.2=w:1:2;6\n 3=x:1:2:observer;7" };
    expect(sids({ file: lines })).toBe("1=a 2=b 3=c");
    expect(sids({ file: lines, variables })).toBe("1=v 2=w 3=x");
    expect(sids({ file: lines, variables, numberedFlags })).toBe("2=f 4=g");
    expect(refused({ file: "server.1=a", numberedFlags: { server: ["1=a:1:2"] } })).toEqual([
      "zoo.cfg:1 | server.1 = a | must be HOST:PORT:PORT[:participant|observer][;[CLIENTHOST:]CLIENTPORT]",
    ]);
    expect(refused({ numberedFlags: { server: ["a:1:2"] }, variables: { ROOKERY_GROUPS: "1:2" } })).toEqual([
      "variable ROOKERY_GROUPS | group = 1:2 | must be N=…, as 1=1:2:3",
      "flag --server | server = a:1:2 | must be N=…, as 1=10.0.0.1:2888:3888;2181",
    ]);
  });

  it("members may come from the file that dynamicConfigFile names", () => {
    const file = "dynamicConfigFile=/zoo.cfg.dynamic.100000000\ndataDir=/data";
    const files = { ...myid("2"), "/zoo.cfg.dynamic.100000000": `${lines}version=100000000` };
    const { ensemble, values } = accepted({ file, files });
    expect(ensemble).toMatchObject({ sid: 2, members: [{ sid: 1 }, { sid: 2 }, { sid: 3 }] });
    expect(values).toMatchObject({ clientPort: 2182 });
  });

  it("an invalid or incomplete dynamic configuration file is refused", () => {
    const files = { "/dyn": `${lines}tickTime=1\nversion=x`, "/empty": "version=1", ...myid("1") };
    expect(refused({ file: "dynamicConfigFile=/dyn\nserver.4=d:1:2\ndataDir=/data", files })).toEqual([
      "zoo.cfg:2 | server.4 = d:1:2 | belongs in dynamicConfigFile = /dyn (zoo.cfg:1)",
      "/dyn:4 | tickTime = 1 | does not belong in the file that dynamicConfigFile names",
      "/dyn:5 | version = x | must be a hexadecimal number, as ZooKeeper writes it",
    ]);
    expect(refused({ file: "dynamicConfigFile=/empty", files })).toEqual([
      "zoo.cfg:1 | dynamicConfigFile = /empty | names a file without server.N lines",
    ]);
    expect(refused({ file: "dynamicConfigFile=/gone" })).toEqual([
      "zoo.cfg:1 | dynamicConfigFile = /gone | cannot be read: it does not exist",
    ]);
    expect(refused("version=1")).toEqual([
      "zoo.cfg:1 | version = 1 | belongs in the file that dynamicConfigFile names",
    ]);
  });

  it("the server ids 0 and above 255 are accepted, and mapped to internal ids", () => {
    const file = "dataDir=/data\nserver.00=a:1:2\nserver.01=b:1:2\nserver.300=c:1:2";
    const { ensemble, warnings } = accepted({ file, files: myid("0") });
    expect(ensemble?.members.map(({ sid, id }) => [sid, id])).toEqual([
      [254, 0],
      [1, undefined],
      [46, 300],
    ]);
    expect(ensemble?.sid).toBe(254);
    expect(accepted({ file, files: myid("300") }).ensemble?.sid).toBe(46);
    expect(accepted({ file, files: myid("1") }).ensemble?.sid).toBe(1);
    expect(warnings).toContain("server.300 is called server 46 in log lines and in its data (zoo.cfg:4)");
    expect(refused({ file: `${file}\nserver.254=d:1:2`, files: myid("0") })).toEqual([
      "zoo.cfg:5 | server.254 | cannot stand".replace("server.254 |", "server.254 = d:1:2 |") +
        " beside server.00 (zoo.cfg:2): both count as 254. Choose an id from 1 to 255",
    ]);
  });

  it("an ensemble member without a myid is refused, with the command that creates one", () => {
    const file = `${lines}dataDir=/my data`;
    expect(refused({ file })).toEqual([
      `${resolve("/my data/myid")} |  =  | is missing: it holds this server's id. Create it, here for server 1 of 1, 2, 3: ` +
        `mkdir -p '${resolve("/my data")}' && echo 1 > '${resolve("/my data/myid")}'`,
    ]);
    expect(accepted({ file, flags: { myid: "2" } }).ensemble?.sid).toBe(2);
    expect(accepted({ file, variables: { ROOKERY_MYID: "2" } }).ensemble?.sid).toBe(2);
  });

  it("a myid is refused if it is no number, out of range, no member's, or differs from the file", () => {
    const file = `${lines}dataDir=/data`;
    for (const wrong of ["", "one", "-1", "1 2"]) {
      expect(refused({ file, files: myid(wrong) })).toEqual([
        `${resolve("/data/myid")} | myid = ${wrong} | must be a whole number from 0 to 2147483647`,
      ]);
    }
    expect(refused({ file, files: myid("7\n") })).toEqual([
      `${resolve("/data/myid")} | myid = 7 | is not the id of any of the servers: there are 1, 2, 3`,
    ]);
    expect(refused({ file, files: myid("1"), flags: { myid: "2" } })).toEqual([
      `flag --myid | myid = 2 | contradicts "1" in ${resolve("/data/myid")}: remove one of them`,
    ]);
    expect(accepted({ file, files: myid("2"), flags: { myid: "2" } }).ensemble?.sid).toBe(2);
    const read = (path: string) => ({
      text: undefined,
      missing: path !== resolve("/data/myid"),
      reason: "this user may not",
    });
    expect(configure({ ...inputOf({ file, flags: { myid: "2" } }), read })).toMatchObject({
      problems: [{ place: resolve("/data/myid"), message: "cannot be read: this user may not" }],
    });
  });

  it("a client port that contradicts the server's own line is refused, from any source", () => {
    const contradicts = "contradicts server.1 = a:2888:3888;2181 (zoo.cfg:1): remove one of them";
    const saying = { file: `${lines}dataDir=/data`, files: myid("1") };
    expect(refused({ ...saying, file: `${saying.file}\nclientPort=2000` })).toEqual([
      `zoo.cfg:5 | clientPort = 2000 | ${contradicts}`,
    ]);
    expect(refused({ ...saying, flags: { clientPort: "2000" } })).toEqual([
      `flag --client-port | clientPort = 2000 | ${contradicts}`,
    ]);
    expect(accepted({ ...saying, flags: { clientPort: "02181" } }).values.clientPort).toBe(2181);
    expect(refused({ ...saying, files: myid("3"), flags: { clientPortAddress: "10.0.0.9" } })).toHaveLength(1);
    // "Every address" does not contradict the line. The line is more exact and counts, as with ZooKeeper.
    const everywhere = accepted({ ...saying, files: myid("3"), flags: { clientPortAddress: "0.0.0.0" } });
    expect(everywhere.values.clientPortAddress).toBe("10.0.0.3");
    const anywhere = { ...saying, file: saying.file.replace(";2181", ";0.0.0.0:2181") };
    expect(accepted({ ...anywhere, flags: { clientPortAddress: "::1" } }).values.clientPortAddress).toBe("::1");
  });

  it("a client port that equals the server's peer port is refused with a remedy", () => {
    const both = "the client port and the peer port must differ: change one of them";
    const servers = (own: string) => `dataDir=/data\nserver.1=${own}\nserver.2=b:2888:3888`;
    const problems = (own: string, saying: Partial<Given> = {}) =>
      refused({ files: myid("1"), ...saying, file: `${servers(own)}\n${saying.file ?? ""}` });
    expect(problems("a:2888:3888", { file: "clientPort=2888" })).toEqual([
      `zoo.cfg:4 | clientPort = 2888 | is the first port of server.1 = a:2888:3888 (zoo.cfg:2), this server; ${both}`,
    ]);
    expect(problems("a:2888:3888", { flags: { clientPort: "2888" } })).toEqual([
      `flag --client-port | clientPort = 2888 | is the first port of server.1 = a:2888:3888 (zoo.cfg:2), this server; ${both}`,
    ]);
    expect(problems("a:2888:3888;2888")).toEqual([
      `zoo.cfg:2 | server.1 = a:2888:3888;2888 | makes 2888 its first port and this server's port for clients; ${both}`,
    ]);
    // Nobody has set a client port, so the default counts.
    expect(problems("a:2181:3888")).toEqual([
      `zoo.cfg:2 | server.1 = a:2181:3888 | makes 2181 its first port and this server's port for clients; ${both}`,
    ]);
    // No server listens on its second port, and the other server's first port is on another host.
    expect(problems("a:2889:3888;3888")).toEqual([]);
    expect(problems("a:2889:3888;2888")).toEqual([]);
  });

  it("the client port and the peer port may be equal on two different addresses", () => {
    const problems = (own: string, more = "") =>
      refused({ file: `dataDir=/data\nserver.1=${own}\nserver.2=b:2888:3888\n${more}`, files: myid("1") });
    expect(problems("10.0.0.1:2888:3888;10.0.1.1:2888")).toEqual([]);
    for (const own of [
      "10.0.0.1:2888:3888;10.0.0.1:2888",
      "a:2888:3888;10.0.1.1:2888",
      "10.0.0.1:2888:3888;0.0.0.0:2888",
    ])
      expect(problems(own), own).toHaveLength(1);
    expect(problems("10.0.0.1:2888:3888;10.0.1.1:2888", "quorumListenOnAllIPs=true")).toHaveLength(1);
  });

  it("a read-only mode that could accept no clients causes a warning", () => {
    const { warnings } = member("readonlymode.enabled=true");
    expect(warnings.join()).toContain("readonlymode.enabled=true (zoo.cfg:5) without localSessionsEnabled");
    expect(member("readonlymode.enabled=true\nlocalSessionsEnabled=true").warnings.join()).not.toContain(
      "readonlymode",
    );
    expect(member("localSessionsEnabled=true").warnings.join()).not.toContain("readonlymode");
  });

  it("a peerType that contradicts the server's line causes a warning, and the line wins", () => {
    expect(member("peerType=OBSERVER", "3").warnings.join()).not.toContain("peerType");
    const { warnings, ensemble } = member("peerType=observer", "1");
    expect(warnings).toContain("peerType=observer (zoo.cfg:5) has no effect: server.1 says participant (zoo.cfg:1)");
    expect(ensemble?.members[0]?.role).toBe("participant");
  });

  it("the election timeout is within syncLimit ticks", () => {
    const wrong = (file: string) => refused({ file: `${lines}dataDir=/data\n${file}`, files: myid("1") });
    expect(wrong("tickTime=100\nelectionTimeout=500")).toEqual([
      "zoo.cfg:6 | electionTimeout = 500 | must be less than syncLimit × tickTime, which is 5 × 100 = 500 ms",
    ]);
    expect(wrong("tickTime=100\nelectionTimeout=499")).toEqual([]);
    expect(wrong("electionTimeout=99")).toEqual([
      "zoo.cfg:5 | electionTimeout = 99 | must be a whole number of milliseconds from 100 to 2147483647",
    ]);
    expect(wrong("tickTime=20")).toEqual([
      "zoo.cfg:5 | tickTime = 20 | makes syncLimit × tickTime 100 ms: it must be more than 100 ms",
    ]);
  });

  it("an ensemble of one is a standalone server, unless standaloneEnabled is false", () => {
    const file = "server.1=a:1:2;2181\nweight.1=2";
    const alone = accepted({ file });
    expect(alone.ensemble).toBeUndefined();
    expect(alone.withoutEffect.map(({ key }) => key)).toEqual(["weight.1"]);
    const one = accepted({ file, flags: { standaloneEnabled: "false", myid: "1" } });
    expect(one.ensemble?.members).toHaveLength(1);
    expect(refused("standaloneEnabled=false")).toHaveLength(1);
    expect(refused("standaloneEnabled=false\nserver.1=a:1:2:observer")).not.toHaveLength(0);
  });

  it("unsupported ensemble settings are refused, as are those that ZooKeeper refuses", () => {
    expect(refused("electionAlg=1\noraclePath=/o")).toEqual([
      "zoo.cfg:1 | electionAlg = 1 | must be 3, as in ZooKeeper",
      expect.stringContaining("oraclePath = /o | an oracle for two servers is not supported"),
    ]);
    expect(accepted({ file: "sever.1=a:1:2" }).warnings).toEqual([
      "sever.1 is not a setting and has no effect: did you mean server.1? (zoo.cfg:1)",
    ]);
    expect(accepted({ variables: { ROOKERY_SERVER: "1=a:1:2" } }).warnings).toEqual([
      expect.stringContaining("did you mean ROOKERY_MEMBERS?"),
    ]);
  });
});

describe("environment variables", () => {
  it("a misspelt environment variable fails with strictConfig, and other unknown ones are only reported", () => {
    const variables = { ROOKERY_TICKTIME: "1", ROOKERY_PORT: "1", ROOKERY_STRICT_CONFIG: "true" };
    expect(refused({ variables })).toEqual([
      "variable ROOKERY_TICKTIME | ROOKERY_TICKTIME = 1 | is not a setting: did you mean ROOKERY_TICK_TIME?",
    ]);
    expect(accepted({ variables: { ROOKERY_TICKTIME: "1" } }).warnings).toHaveLength(1);
    expect(accepted({ variables: { ROOKERY_MAIN: "x" } }).warnings).toEqual([
      "variable ROOKERY_MAIN is not a setting and has no effect",
    ]);
  });

  it("environment variables for ZooKeeper's other keys are treated as in a file", () => {
    expect(accepted({ variables: { ROOKERY_INIT_LIMIT: "5" } }).withoutEffect).toHaveLength(1);
    expect(refused({ variables: { ROOKERY_CONTROLLER_PORT: "9000" } })).toHaveLength(1);
  });

  it("environment variables that Kubernetes sets for a service are ignored", () => {
    const variables = {
      ROOKERY_CLIENT_PORT: "tcp://10.0.0.7:2181",
      ROOKERY_SERVICE_HOST: "10.0.0.7",
      ROOKERY_SERVICE_PORT_CLIENT: "2181",
      ROOKERY_PORT_2181_TCP_ADDR: "10.0.0.7",
    };
    expect(accepted({ variables })).toMatchObject({ values: {}, warnings: [] });
  });
});

describe("values that ZooKeeper starts with", () => {
  it.each([
    ["leaderServes", "false", "yes"],
    ["extendedTypesEnabled", "yes", false],
    ["maxCnxns", "0x10", 16],
    ["jute.maxbuffer", "4M", undefined],
  ] as const)("%s=%s counts as %s with a warning, and is refused as a flag", (key, text, value) => {
    const { values, warnings } = accepted({ file: `${key}=${text}\nstandaloneEnabled=false\nserver.1=a:1:2\nmyid=1` });
    expect(values[key]).toBe(value);
    expect(warnings).toEqual([
      expect.stringContaining(`${key}=${text} is treated as ${value ?? "not set"}: it must be`),
    ]);
    expect(refused({ flags: { [key]: text } })).toHaveLength(1);
  });

  it("empty values are accepted, as templates leave them", () => {
    const { values, warnings } = accepted({
      file: "superUser=\nDigestAuthenticationProvider.superDigest=\nauthProvider.1=",
    });
    expect([values, warnings]).toEqual([{}, []]);
    expect(accepted({ file: "superUser=\nsuperUser.1=a" }).values).toEqual({ superUser: ["a"] });
    expect(refused("dataDir=")).toHaveLength(1);
  });

  it("observerMasterPort and a * among four-letter words are accepted", () => {
    expect(accepted({ file: "observerMasterPort=2191\n4lw.commands.whitelist=stat, *" })).toMatchObject({
      values: { "4lw.commands.whitelist": "*" },
      withoutEffect: [{ key: "observerMasterPort" }],
    });
  });

  it("all server lines may have the same client address on loopback", () => {
    const lines = (second: string) => `myid=1\nserver.1=a:1:2;127.0.0.1:12181\nserver.2=${second}:3:4;127.0.0.1:12181`;
    expect(refused(lines("b"))).toEqual([]);
    expect(refused(lines("a"))).toEqual([expect.stringContaining("has the client port of server.1")]);
  });

  it("readonlymode.enabled allows isro, also on a standalone server", () => {
    const { values } = accepted({ file: "readonlymode.enabled=true\n4lw.commands.whitelist=ruok" });
    expect(toOptions(values).server.fourLetterWords).toEqual(["ruok", "isro"]);
  });
});

describe("a name that ZooKeeper ignores", () => {
  it("a name that ZooKeeper ignores applies with a warning if its setting is not protective", () => {
    expect(accepted({ file: "zookeeper.maxCnxns=8\nzookeeper.emulate353TTLNodes=true" })).toMatchObject({
      values: { maxCnxns: 8 },
      warnings: [
        expect.stringContaining("zookeeper.maxCnxns takes effect here"),
        expect.stringContaining("has no effect"),
      ],
    });
  });
});
