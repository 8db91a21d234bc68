/** The Helm chart, and the program that renders it. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { outputOf, succeeds } from "@rookery/testkit/process";
import { REPOSITORY } from "../releases.ts";

export const CHART = "packaging/helm/rookery";
const HELM_VERSION = "4.2.0";

/** The machine's Helm, or else that of conda-forge. */
export async function fetchHelm(): Promise<string> {
  if (succeeds("helm", "version")) return "helm";
  const prefix = join(REPOSITORY, `.cache/helm-${HELM_VERSION}`);
  if (!existsSync(join(prefix, "bin/helm"))) {
    if (!succeeds("micromamba", "--version")) throw new Error("needs helm, or micromamba to fetch it from conda-forge");
    const create = ["create", "--quiet", "--yes", "--prefix", prefix, "--channel", "conda-forge"];
    await outputOf(["micromamba", ...create, `kubernetes-helm=${HELM_VERSION}`], { timeoutMs: 600_000 });
  }
  return join(prefix, "bin/helm");
}
