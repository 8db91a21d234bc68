/** A bucket reads the AWS settings of its process. Tests must see none of their user's, and ask no metadata service. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryDirectory } from "@rookery/testkit/cleanup";
import { afterEach, beforeEach, vi } from "vitest";

/** Gives each test of the file an environment without AWS settings and proxies. */
export function withoutAwsSettings(): void {
  beforeEach(() => setAwsEnvironment({}));
  afterEach(() => void vi.unstubAllEnvs());
}

/** @param files - The contents of a new home directory. */
export function setAwsEnvironment(env: Record<string, string>, files: Record<string, string> = {}): void {
  const home = temporaryDirectory("rookery-home-");
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), text);
  }
  for (const name of Object.keys(process.env).filter((one) => /^AWS_|_proxy$/i.test(one))) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries({ HOME: home, ...env, AWS_EC2_METADATA_DISABLED: "true" }))
    vi.stubEnv(name, value);
}
