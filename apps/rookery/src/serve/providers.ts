/** Loads custom authentication providers from npm packages or files. */
import type { AuthenticationProvider } from "@rookery/server";
import { loadPackage } from "../packages.ts";

/** How long to wait for a provider to get ready, in milliseconds. */
const READY_MS_MAX = 30_000;

/** Rejects with a readable `Error`. The default export of a package is the provider, or a function that makes it. */
export async function loadProviders(names: readonly string[]): Promise<readonly AuthenticationProvider[]> {
  const { validateProvider } = await import("@rookery/server/internal");
  const providers: AuthenticationProvider[] = [];
  for (const name of names) {
    const module = await loadPackage("authentication provider", name);
    const exported = module.default ?? module;
    let provider: unknown = exported;
    if (typeof exported === "function") provider = await createProvider(name, exported as () => unknown);
    const rejection = validateProvider(provider);
    if (rejection !== undefined) throw new Error(`the authentication provider ${name} ${rejection}`);
    const { scheme } = provider as AuthenticationProvider;
    if (providers.some((other) => other.scheme === scheme))
      throw new Error(
        `the authentication provider ${name} uses the scheme ${scheme}, which another provider already uses`,
      );
    providers.push(provider as AuthenticationProvider);
  }
  return providers;
}

async function createProvider(name: string, make: () => unknown): Promise<unknown> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise((_, reject) => {
    const error = new Error(`the authentication provider ${name} was not ready within ${READY_MS_MAX / 1000} s`);
    timer = setTimeout(() => reject(error), READY_MS_MAX);
  });
  try {
    return await Promise.race([make(), late]);
  } finally {
    clearTimeout(timer);
  }
}
