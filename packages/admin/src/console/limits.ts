/** Changes the run-time limits for an operator. */
import type { AdminApi } from "@rookery/server";
import { LimitsError } from "@rookery/server/internal";
import type { LimitsAnswer } from "./api.ts";
import { Refused } from "./refusal.ts";
import { fieldsOf } from "./request-fields.ts";

export async function setLimits(api: AdminApi, body: unknown): Promise<LimitsAnswer> {
  const { target, limits } = fieldsOf(body);
  try {
    return { limits: await api.setLimits(target, limits) };
  } catch (error) {
    throw new Refused(error instanceof LimitsError ? "bad request" : "not serving", (error as Error).message);
  }
}
