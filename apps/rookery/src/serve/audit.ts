/** The audit log of a server that `rookery serve` runs. It also records that the server started and stopped. */

import type { Values } from "@rookery/config";
import type { AuditSink } from "@rookery/server/internal";
import type { Logger } from "pino";
import { auditStream } from "./log.ts";

/**
 * Undefined if the settings ask for no audit log. Rejects with the system's error if its file cannot be written, since
 * no change may go unrecorded.
 */
export async function openAudit(values: Values, logger: Logger): Promise<AuditSink | undefined> {
  if (values["audit.enable"] !== true) return undefined;
  const { openAuditSink } = await import("@rookery/server/internal");
  return await openAuditSink(
    {
      file: values["audit.file"],
      stream: auditStream(),
      format: values["audit.format"] ?? "text",
      fileBytesMax: values["audit.fileBytesMax"] ?? 10 << 20,
      filesKept: values["audit.filesKept"] ?? 10,
    },
    logger,
  );
}

/**
 * Records what the server itself does: `serverStart` with its result, and `serverStop` when the server is asked to
 * stop.
 */
export async function auditServerEvent(
  audit: AuditSink | undefined,
  operation: "serverStart" | "serverStop",
  result: "success" | "failure" | "invoked",
): Promise<void> {
  if (audit === undefined) return;
  const { SERVER_USER } = await import("@rookery/server/internal");
  audit.write({ user: SERVER_USER, operation, result });
}
