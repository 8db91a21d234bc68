import { describe, expect, it } from "vitest";
import { type Container, refuseIgnoredProtections, textOf, Variables, volumesIn } from "./container.ts";
import { FAMILIES, familyOf } from "./family.ts";

function planned(values: Record<string, string>, volumes: readonly string[] = [], called = "any") {
  const container: Container = {
    variables: new Variables(values),
    volumes,
    memory: "/memory",
    fullHostname: () => "my-zookeeper-1.nodes.kafka.svc.cluster.local",
    read: (path) => `<${path}>\r\n`,
    list: () => ["ca.crt", "ca.p12"],
  };
  const family = familyOf(called, container);
  const plan = FAMILIES[family](container);
  return { ...plan, family, text: textOf(plan.lines), unused: container.variables.unused() };
}

const BITNAMI = { ALLOW_ANONYMOUS_LOGIN: "yes" };

describe("image family detection", () => {
  it.each([
    ["official", {}, []],
    ["official", { ZOO_MY_ID: "1", ...BITNAMI }, []],
    ["official", { ZOOKEEPER_CLIENT_PORT: "2181" }, ["/data"]],
    ["official", { ZOOKEEPER_CLIENT_PORT: "tcp://10.0.0.1:2181" }, []],
    ["bitnami", BITNAMI, []],
    ["bitnami", { ZOOKEEPER_CLIENT_PORT: "2181", ...BITNAMI }, ["/bitnami"]],
    ["confluent", { ZOOKEEPER_CLIENT_PORT: "2181", ...BITNAMI }, []],
    ["confluent", { ZOO_IMAGE: "confluent", ZOO_MY_ID: "1" }, ["/data"]],
  ])("the family is %s with %j and the volumes %j", (family, values, volumes) => {
    expect(planned(values, volumes).family).toBe(family);
  });
});

describe("environment variables", () => {
  it.each([
    ["ZOO_TLS_QUORUM_ENABLED", "ZOO_TLS_QUORUM_ENABLE"],
    ["ZOO_TLS_CLIENT_KEYSTORE_FILE", "ZOO_TLS_CLIENT_ENABLE"],
    ["ZOO_SERVER_USERS", "ZOO_ENABLE_AUTH"],
    ["ZOO_QUORUM_SERVER_USERS", "ZOO_ENABLE_QUORUM_AUTH"],
  ])("%s is refused unless %s is set", (name, needed) => {
    expect(() => planned({ [name]: "true" }, [], "bitnami")).toThrow(`${name} has no effect without ${needed}`);
    expect(() => planned({ [name]: "true", [needed]: "no" }, [], "bitnami")).not.toThrow();
  });

  it.each(["ZOOKEEPER_SESSION_REQUIRE_CLIENT_SASL_AUTH", "ZOO_ENFORCE_AUTH_ENABLED"])(
    "%s is refused if it is on, since no image passes it on",
    (name) => {
      expect(() => refuseIgnoredProtections(new Variables({ [name]: "true" }))).toThrow(`${name} has no effect`);
      expect(() => refuseIgnoredProtections(new Variables({ [name]: "false" }))).not.toThrow();
    },
  );

  it("unused environment variables are reported, except those of Kubernetes services", () => {
    const values = { ZOO_MY_ID: "2", ZOO_TIK_TIME: "1", ZOO_HEAP_SIZE: "", ZOOKEEPER_SERVICE_HOST: "10.0.0.1" };
    expect(planned(values).unused).toEqual(["ZOO_TIK_TIME"]);
  });

  it.each([
    [{ ZOO_MY_ID: "zk-1" }, 'ZOO_MY_ID must be a server id, but is "zk-1"'],
    [
      { ZOO_CFG_EXTRA: "ssl.keyStore.password=top secret" },
      /^entry 2 of ZOO_CFG_EXTRA must be KEY=VALUE, without spaces$/,
    ],
    [{ ZOO_CFG_EXTRA: "# a comment\ntickTime 500" }, "entry 1 of ZOO_CFG_EXTRA"],
    [{ ZOO_IMAGE: "constructor" }, "ZOO_IMAGE must be one of"],
    [{ ZOO_ENABLE_AUTH: "on" }, "ZOO_ENABLE_AUTH must be yes or no"],
    [{ ALLOW_ANONYMOUS_LOGIN: "no" }, "no client can authenticate"],
    [{ ZOO_ENABLE_AUTH: "yes", ZOO_SERVER_USERS: "a,b", ZOO_SERVER_PASSWORDS: "x" }, "Each user needs a password"],
    [{ ...BITNAMI, ZOO_SERVERS: "a:1:2::1,b:1:2::1" }, "the same id"],
    [{ ...BITNAMI, ZOO_SERVERS: "a,b" }, "write HOST:2888:3888"],
    [{ ZOOKEEPER_SERVERS: "a:1:2;b:1:2" }, "requires ZOOKEEPER_SERVER_ID"],
  ])("the environment variables %j are refused", (values, why) => {
    expect(() => planned(values)).toThrow(why);
  });
});

describe("the official image", () => {
  it("ZOO_CFG_EXTRA overrides other variables of the official image", () => {
    expect(planned({ ZOO_CFG_EXTRA: "tickTime=500" }).text.match(/tickTime.*/g)).toEqual(["tickTime=500"]);
  });

  it.each([
    "# Slow clients\nmaxCnxns=7",
    "maxCnxns=7 # a = b, see https://example.com/?a=b\r\n! another\n#",
    "#secureClientPort=2281\nmaxCnxns=7",
  ])("the official image skips the comments in %j", (text) => {
    expect(planned({ ZOO_CFG_EXTRA: text })).toEqual(planned({ ZOO_CFG_EXTRA: "maxCnxns=7" }));
  });

  it("ZOO_SERVERS may have comments, and keeps a # inside a value", () => {
    const { text } = planned({ ZOO_SERVERS: "# zone a\nserver.1=a:1:2 #server.2=b:1:2;3", ZOO_CFG_EXTRA: "key=a#b!" });
    expect(text).toContain("server.1=a:1:2\nkey=a#b!\n");
    expect(text).toContain("clientPort=2181");
  });

  it("a setting that follows a comment on its line is kept, with a warning that omits the value", () => {
    const { text, warnings } = planned({ ZOO_CFG_EXTRA: "# folded by YAML ssl.keyStore.password=hidden" });
    expect(text).toContain("\nssl.keyStore.password=hidden\n");
    expect(warnings).toEqual([expect.stringMatching(/^ZOO_CFG_EXTRA sets ssl.keyStore.password after(?!.*hidden)/)]);
  });

  it("the official image sets clientPort only if the server lines have none", () => {
    expect(planned({ ZOO_SERVERS: "server.1=a:1:2 server.2=b:1:2" }).text).toContain("clientPort=2181");
    expect(planned({ ZOO_SERVERS: "server.1=a:1:2;3\nserver.2=b:1:2;3" }).text).not.toContain("clientPort");
  });

  it("the official image puts the log into /datalog only if that is persistent", () => {
    const textWith = (volume: string) =>
      planned({}, volumesIn(`1 0 0:1 / / rw\n2 1 8:1 /volumes/${volume}/_data /datalog rw\n`)).text;
    expect(textWith("log")).toContain("dataLogDir=/datalog");
    expect(textWith("5e".repeat(32))).not.toContain("dataLogDir");
  });

  it.each([
    { ZOO_CFG_EXTRA: "secureClientPort=2281" },
    { JVMFLAGS: "-Dzookeeper.sessionRequireClientSASLAuth=true" },
    { ROOKERY_ENFORCE_AUTH_ENABLED: "true" },
    { ZOO_SERVERS: "server.1=a:1:2;127.0.0.1:2181" },
  ])("the official image binds the admin port to all addresses, but not with %j", (values) => {
    expect(planned({}).text).toContain("admin.serverAddress=0.0.0.0");
    expect(planned(values).text).not.toContain("admin.serverAddress");
  });
});

describe("Bitnami's image", () => {
  it("Bitnami's image reads ids from the server list, and runs a single server standalone", () => {
    const { text } = planned({ ...BITNAMI, ZOO_SERVERS: "a:1:2::0 b:1:2:observer::7 ", ZOO_PORT_NUMBER: "3" });
    expect(text).toContain("server.0=a:1:2;3\nserver.7=b:1:2:observer;3\n");
    expect(planned({ ...BITNAMI, ZOO_SERVERS: "a:1:2::1" }).text).not.toContain("server.1");
  });

  it("Bitnami's image reads passwords from files, and keeps them out of zoo.cfg", () => {
    const plan = planned({ ZOO_ENABLE_AUTH: "yes", ZOO_SERVER_USERS: "ann", ZOO_SERVER_PASSWORDS_FILE: "/secret" });
    expect(plan.files?.["zoo_jaas.conf"]).toContain('user_ann="</secret>";');
    expect(plan.text).not.toContain("secret");
    expect(plan.owners).toEqual(["ann"]);
  });
});

it("Confluent's environment variables map to the same keys as in its image", () => {
  const { text, unused } = planned({
    ZOOKEEPER_SECURE_CLIENT_PORT: "2182",
    ZOOKEEPER_JUTE_MAX_BUFFER: "9",
    ZOOKEEPER_SSL_QUORUM_OCPS: "true",
    ZOOKEEPER_RECONFIG_ENABLED: "true",
  });
  expect(text).toBe("dataDir=/var/lib/zookeeper/data\nsecureClientPort=2182\njute.maxbuffer=9\nssl.quorum.ocsp=true\n");
  expect(unused).toEqual(["ZOOKEEPER_RECONFIG_ENABLED"]);
});

it("a Strimzi pod derives its id and its peers from its name", () => {
  const { myid, text, files } = planned(
    { ZOOKEEPER_NODE_COUNT: "3", ZOOKEEPER_CONFIGURATION: "# one\n! two" },
    [],
    "strimzi",
  );
  expect(myid).toBe("2");
  expect(text).toContain("server.3=my-zookeeper-2.nodes.kafka.svc:2888:3888:participant;127.0.0.1:12181");
  expect(files?.["authorities.pem"]).toBe("</opt/kafka/cluster-ca-certs/ca.crt>\r\n");
});
