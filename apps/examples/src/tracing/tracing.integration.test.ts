import { startTestServer } from "@rookery/server/testing";
import { describe, expect, it } from "vitest";
import { usePrograms } from "../support/processes.ts";

describe("the example tracing", () => {
  const programs = usePrograms("tracing");

  it("the tracing example shows calls inside a lock wait inside a job, each with the server's address", async () => {
    await using server = await startTestServer();
    const { code, output, problems } = await programs.start(server.connectString).ended;
    expect({ code, problems }).toEqual({ code: 0, problems: "" });
    const lines = output.replaceAll(new RegExp(`127\\.0\\.0\\.1:${server.port}, [\\d.]+ ms`, "g"), "…").split("\n");
    expect(lines.slice(1, 4)).toEqual([
      "process /examples/tracing/jobs (…, Error: the printer is out of paper)",
      "process /examples/tracing/jobs (…)",
      "  acquiring (…)",
    ]);
    expect(lines.filter((line) => line.includes("CoordinationError"))).toEqual([]);
    expect(lines).toEqual(
      expect.arrayContaining([expect.stringMatching(/^ {4}getChildren\d? \(…\)$/), "  exists (…)"]),
    );
  });
});
