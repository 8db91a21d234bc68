/** Loads packages and files that people name in their configuration. */
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { isAbsolute, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Rejects with a readable `Error`. A package is resolved from this program first, and then from the working directory.
 * @param what - The package's purpose, for messages.
 */
export async function loadPackage(what: string, name: string): Promise<Readonly<Record<string, unknown>>> {
  const isPath = isFile(name);
  try {
    return await import(isPath ? pathToFileURL(resolve(name)).href : name).catch((error: unknown) => {
      if (isPath || !isMissing(error, name)) throw error;
      return import(fromWorkingDirectory(name));
    });
  } catch (error) {
    if (isMissing(error, name)) {
      const remedy = isPath ? "there is no such file" : `install it beside rookery: npm install ${name}`;
      throw new Error(`the ${what} ${name} was not found: ${remedy}`);
    }
    throw new Error(`the ${what} ${name} cannot be loaded: ${(error as Error).message}`);
  }
}

/** The URL of a package as a program in the working directory finds it. */
function fromWorkingDirectory(name: string): string {
  try {
    return pathToFileURL(createRequire(join(process.cwd(), "package.json")).resolve(name)).href;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_PACKAGE_PATH_NOT_EXPORTED") throw error;
    // The package may have only an `import` export. Node resolves those only relative to a module, and the module of
    // --eval counts as being in the working directory.
    const program = "try { console.log(import.meta.resolve(process.argv[1])) } catch {}";
    const args = ["--input-type=module", "--eval", program, "--", name];
    const env = { ...process.env, NODE_OPTIONS: "" };
    const url = execFileSync(process.execPath, args, { encoding: "utf8", env, timeout: 60_000 }).trim();
    if (url === "") throw error;
    return url;
  }
}

/** Whether the name is the path of a file, and not a package's. */
export function isFile(name: string): boolean {
  return isAbsolute(name) || /^\.{0,2}\//.test(name);
}

/** Whether the package itself is missing, and not one that it needs. */
function isMissing(error: unknown, name: string): boolean {
  const { code, message = "" } = error as NodeJS.ErrnoException;
  return (
    (code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND") && message.includes(name.replace(/^[./]+/, ""))
  );
}
