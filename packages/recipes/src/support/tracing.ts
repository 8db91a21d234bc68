/**
 * The `TracingChannel`s of the recipes. Each context also has `serverAddress` and `serverPort`. A recipe's requests
 * often get errors such as `NO_NODE` as a normal answer. Their spans then have an `expectedCode`, and no error.
 */
import { type Tracer, tracer } from "@rookery/client";

/** The context of `rookery:recipes:wait`: one call of a recipe, such as the wait for a lock. */
export interface WaitTrace {
  /** What is waited for, without the path: `acquiring`, `putting into`, `taking from` … */
  readonly operation: string;
  readonly path: string;
}

/** The context of `rookery:recipes:job`: one run of a consumer's handler. */
export interface JobTrace {
  /** The queue's path. */
  readonly queue: string;
  /** The item's path. */
  readonly path: string;
  readonly attempt: number;
  readonly jobId: string | undefined;
}

export const waits: Tracer<WaitTrace> = tracer("rookery:recipes:wait");
export const jobs: Tracer<JobTrace> = tracer("rookery:recipes:job");
