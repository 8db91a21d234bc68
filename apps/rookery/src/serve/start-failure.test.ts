import { describe, expect, it } from "vitest";
import { OtherIdError } from "./own-data.ts";
import { whyNotStarted } from "./start-failure.ts";

function error(code: string, message = "no", syscall = "listen"): Error {
  return Object.assign(new Error(message), { code, syscall });
}

describe("why a server did not start", () => {
  const attempt = { directory: "/data", host: "127.0.0.1", port: 2181, own: undefined };
  const why = (thrown: unknown) => whyNotStarted(thrown, attempt);

  it("a port in use is reported with a remedy", () => {
    expect(why(error("EADDRINUSE"))).toEqual({
      code: 1,
      message:
        "Port 2181 on 127.0.0.1 is already in use, perhaps by another server.\n" +
        "Stop that process, or choose another port: rookery serve --client-port 2182",
    });
  });

  it("an address of another machine and a privileged port are reported", () => {
    expect(why(error("EADDRNOTAVAIL")).message).toContain("127.0.0.1 is not an address of this machine");
    expect(why(error("EACCES")).message).toContain("may not listen on port 2181");
  });

  it("a port above 1023 that the system refuses is reported as reserved", () => {
    expect(why(error("EACCES")).message).toContain("The system reserves it. Choose another with --client-port.");
    expect(whyNotStarted(error("EACCES"), { ...attempt, port: 1023 }).message).toContain("Choose one above 1023");
  });

  it.each(["EINVAL", "EACCES", "EADDRINUSE"])("%s of a file or a local socket is not blamed on an address", (code) => {
    expect(why(error(code, "no", "open")).message).toBeUndefined();
    expect(why(Object.assign(error(code), { address: "/data/lock", port: -1 })).message).toBeUndefined();
  });

  it("a host name that does not resolve is reported as an address of another machine", () => {
    expect(why(error("ENOTFOUND", "no", "getaddrinfo")).message).toContain("is not an address of this machine");
  });

  it("an unusable data directory is reported with the storage error and ZooKeeper's exit code", () => {
    expect(why(error("LOCKED", "another process holds it"))).toEqual({
      code: 3,
      message: "The data directory /data cannot be used.\nAnother process holds it.",
    });
  });

  it("a directory that is closed to the server is reported with the remedy", ({ skip }) => {
    skip(process.geteuid === undefined, "Windows has neither user ids nor chown");
    const closed = (code: string) => Object.assign(error("UNUSABLE"), { cause: error(code) });
    expect(whyNotStarted(closed("EACCES"), { ...attempt, logDirectory: "/ann's log" }).message).toContain(
      `chown -R ${process.geteuid?.()} '/data' '/ann'\\''s log'`,
    );
    expect(why(closed("EROFS")).message).toContain("ReadWritePaths=");
  });

  describe("in an ensemble", () => {
    const own = {
      ...({ sid: 2, role: "participant", host: "10.0.0.2", peerPort: 2888, electionPort: 3888 } as const),
      clientHost: undefined,
      clientPort: 2181,
      weight: 1,
      group: 0,
    };
    const whyOf = (thrown: Error, port?: number) =>
      whyNotStarted(port === undefined ? thrown : Object.assign(thrown, { port }), { ...attempt, own });

    it("a start failure distinguishes the peer port from the client port", () => {
      expect(whyOf(error("EADDRINUSE"), 2181).message).toContain("Port 2181 on 127.0.0.1 is already in use");
      expect(whyOf(error("EADDRINUSE"), 2888)).toEqual({
        code: 1,
        message:
          "Peer port 2888 on 10.0.0.2 is already in use.\n" +
          "Stop that process, or change the first port in server.2 on every server of the ensemble.",
      });
      expect(whyOf(error("EADDRNOTAVAIL"), 2888).message).toContain("so server.2 cannot bind its peer port.");
      expect(whyOf(error("ENOTFOUND"), 2888).message).toContain(
        "a name that DNS publishes later, use --election-port-bind-retry=0",
      );
      expect(
        whyNotStarted(error("ENOTFOUND"), { ...attempt, host: "a", own: { ...own, clientHost: "a" } }).message,
      ).toContain("Change the address after the semicolon of server.2");
      expect(whyOf(error("EACCES"), 2888).message).toContain("may not listen on port 2888");
    });

    it("another member's data directory is reported with its owner", () => {
      const refusal = error("UNUSABLE", "/data belongs to member 1 of ensemble 0, and this is member 2 of 0.");
      const thrown = new OtherIdError(refusal, "standalone");
      expect(whyOf(thrown).message).toContain("This server is member 2 of its ensemble, according to its myid.");
      expect(whyOf(thrown).message).toContain("A standalone server's data belongs to member 1");
      const third = error("UNUSABLE", "/data belongs to member 3 of ensemble 0, and this is member 2 of 0.");
      expect(whyOf(third).message).toMatch(/choose this server's own with --data-dir\.$/);
      const zero = { ...attempt, own: { ...own, sid: 254, id: 0 } };
      expect(whyNotStarted(third, zero).message).toContain("This server is member 0 of its ensemble");
    });

    it("a disk that consensus refuses is reported with that reason", () => {
      for (const code of ["emptied", "rolledBack", "diverged"]) {
        expect(whyOf(error(code, "the log ends too early. Empty the folder"))).toEqual({
          code: 1,
          message:
            "The server cannot join its ensemble with the data in /data.\n" +
            "The log ends too early. Empty the folder.",
        });
      }
    });
  });

  it("an unexpected start failure has no message, and is left to the log", () => {
    expect(why(new TypeError("x"))).toEqual({ code: 1, message: undefined });
  });
});
