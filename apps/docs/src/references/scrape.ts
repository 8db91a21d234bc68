/** Reads `/metrics` of a real leader, after provoking the metrics that exist only once something has happened. */
import { freePort } from "@rookery/testkit/ports";
import { run, until } from "@rookery/testkit/process";
import { planEnsemble, rookeryCommand } from "@rookery/testkit/server";

/** A read and a write, an exceeded quota, and a refusal at a limit. Some of the commands fail on purpose. */
const SHELL_SCRIPT = `
create /app
setquota -N 1 /app
create /app/a
get /app
`;
const PROVOKED = [
  "ack_latency",
  "failure_tolerance",
  "learner_handler_qp_size",
  "learner_handler_qp_time_ms",
  "quota_count_usage_per_namespace",
  "quota_exceeded_error_per_namespace",
  "read_per_namespace",
  "refusals",
  "write_per_namespace",
];

export async function scrapeMetrics(): Promise<string> {
  const settings = { enforceQuota: true, "jute.maxbuffer": 4096, preAllocSize: 1024, "admin.enableServer": true };
  const servers = await planEnsemble(2, { settings });
  try {
    const members = await Promise.all(servers.map(async (server) => ({ server, adminPort: await freePort() })));
    await Promise.all(
      members.map(({ server, adminPort }) => server.start("--admin-server-port", `${adminPort}`).serving()),
    );
    let exposition = "";
    const hasAll = async (): Promise<boolean> => {
      for (const { server, adminPort } of members) {
        const scrape = async () => (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
        if (!/^leads 1$/m.test(await scrape())) continue;
        const input = `${SHELL_SCRIPT}set /app ${"x".repeat(2 * settings["jute.maxbuffer"])}\n`;
        await run(rookeryCommand(["shell", "-server", server.address]), { input });
        exposition = await scrape();
      }
      return PROVOKED.every((name) => exposition.includes(`# TYPE ${name} `));
    };
    const processes = servers.map((server) => server.process);
    await until(`a leader that exports ${PROVOKED.join(", ")}`, processes, hasAll);
    return exposition;
  } finally {
    await Promise.all(servers.map((server) => server.discard()));
  }
}
