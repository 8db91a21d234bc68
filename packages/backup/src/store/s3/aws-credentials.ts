/** Credentials from the environment, or from Amazon's providers. Those have no deadline and no way to abort them. */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { isatty } from "node:tty";
import { fromIni } from "@aws-sdk/credential-provider-ini";
import { defaultProvider } from "@aws-sdk/credential-provider-node";
import { BackupError } from "@rookery/zookeeper-files";
import { endpointOf, type Profile } from "./aws-settings.ts";
import { requestHandlerOf } from "./request-handler.ts";
import type { S3Credentials } from "./s3-options.ts";

const UNATTENDED_MS = 100_000;
/** At a terminal, a `credential_process` may wait for a password, a second factor or a browser. */
const ATTENDED_MS = 900_000;

/** @throws {@link BackupError} `REFUSED`, or the signal's reason. */
export async function credentialsOf(profile: Profile, region: string, signal?: AbortSignal): Promise<S3Credentials> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN } = profile.env;
  // The SDK would prefer a named profile to these keys, unlike the AWS CLI.
  if (accessKeyId && secretAccessKey)
    return { accessKeyId, secretAccessKey, sessionToken: AWS_SESSION_TOKEN || undefined };
  const { role_arn, aws_access_key_id, aws_secret_access_key, aws_session_token } = profile.settings;
  // The SDK would read the files again, and find a pipe empty.
  if (role_arn === undefined && aws_access_key_id && aws_secret_access_key)
    return { accessKeyId: aws_access_key_id, secretAccessKey: aws_secret_access_key, sessionToken: aws_session_token };
  const timeoutMs = isatty(0) || isatty(2) ? ATTENDED_MS : UNATTENDED_MS;
  const deadline = new AbortController();
  const late = `no answer within ${timeoutMs / 1000} s. Check its credential_process, and the connection to STS`;
  const timer = setTimeout(() => deadline.abort(new Error(late)), timeoutMs);
  const ended = AbortSignal.any(signal === undefined ? [deadline.signal] : [deadline.signal, signal]);
  const children: ChildProcess[] = [];
  const onStart = (message: unknown) => children.push((message as { readonly process: ChildProcess }).process);
  subscribe("child_process", onStart);
  try {
    ended.throwIfAborted();
    const aborted = once(ended, "abort").then(() => Promise.reject(ended.reason));
    const { expiration, ...keys } = await Promise.race([provide(profile, region, ended), aborted]);
    return { ...keys, expiresMs: expiration?.getTime() };
  } catch (error) {
    signal?.throwIfAborted();
    throw error instanceof BackupError ? error : noCredentials(profile, error as Error);
  } finally {
    clearTimeout(timer);
    deadline.abort();
    unsubscribe("child_process", onStart);
    for (const child of children) {
      if (!profile.programs.some((program) => child.spawnargs.at(-1)?.includes(program))) continue;
      child.kill("SIGKILL");
      for (const stream of child.stdio) stream?.destroy();
    }
  }
}

async function provide(profile: Profile, region: string, signal: AbortSignal) {
  const { endpoint: _, ...variants } = endpointOf("sts", profile);
  const { credential_process, role_arn, source_profile } = profile.settings;
  // The default chain would hide the failure of the profile's own source, and go on to the instance's role.
  const provider = credential_process || (role_arn && source_profile) ? fromIni : defaultProvider;
  return provider({
    profile: profile.name,
    ignoreCache: true,
    // For STS and single sign-on. The providers for containers and instances have their own handlers, without a proxy.
    clientConfig: { ...variants, requestHandler: requestHandlerOf(profile, signal) },
    // STS falls back on this region. Single sign-on has its own.
    parentClientConfig: { region: async () => region },
  })();
}

function noCredentials({ name, programs }: Profile, error: Error): BackupError {
  // A failed program's message has its command line, which may contain secrets.
  const message = programs.reduce((text, program) => text.replaceAll(program, "credential_process"), error.message);
  const reason = `${error.name}: ${message
    .trim()
    .replace(/\s*\n\s*/g, ": ")
    .replace(/\.$/, "")}`;
  return new BackupError(
    "REFUSED",
    `There are no credentials for S3 (profile ${name}; ${reason}). Set AWS_ACCESS_KEY_ID and ` +
      "AWS_SECRET_ACCESS_KEY, configure the profile in ~/.aws/, or give the pod, container or instance an IAM role.",
  );
}
