/** The API reference: TypeDoc on every public entry point of every package. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Application, Converter, JSX } from "typedoc";

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, { readonly "@rookery/source"?: string }>>;
}

/** The API's directory on the site. */
const API = "api";

/** Writes the reference below `site`. Resolves to Markdown that links to each entry point. */
export async function writeApiReference(repository: string, site: string): Promise<string> {
  const specifiers = entryPointsOf(repository);
  const app = await Application.bootstrap({
    name: "Rookery API",
    entryPoints: [...specifiers.keys()],
    tsconfig: join(repository, "apps/docs/tsconfig.api.json"),
    readme: "none",
    // `pnpm check` reports type errors, and API Extractor reports types that are not exported.
    skipErrorChecking: true,
    validation: false,
    excludePrivate: true,
    excludeExternals: true,
    disableSources: true,
    hideGenerator: true,
    logLevel: "Error",
  });
  // A module is named as programs import it, and not after its file.
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    if (reflection.parent !== context.project) return;
    const file = context.getSymbolFromReflection(reflection)?.declarations?.[0]?.getSourceFile().fileName;
    reflection.name = specifiers.get(file ?? "") ?? reflection.name;
  });
  app.renderer.hooks.on("sidebar.begin", (context) =>
    JSX.createElement("p", null, JSX.createElement("a", { href: context.relativeURL("../api.html") }, "← Manual")),
  );
  const project = await app.convert();
  if (project === undefined) throw new Error("TypeDoc could not read the packages");
  let links: readonly string[] = [];
  app.renderer.on("endRender", () => {
    const { router } = app.renderer;
    links = (project.children ?? []).map(
      (module) => `- <a href="${API}/${router?.getFullUrl(module)}"><code>${module.name}</code></a>`,
    );
  });
  await app.generateDocs(project, join(site, API));
  if (app.logger.hasErrors() || links.length !== specifiers.size) throw new Error("TypeDoc could not write the API");
  return links.join("\n");
}

/** Import specifiers by source file. `./internal` has no compatibility guarantee, and is left out. */
function entryPointsOf(repository: string): ReadonlyMap<string, string> {
  const packages = join(repository, "packages");
  return new Map(
    readdirSync(packages).flatMap((directory) => {
      const manifest: Manifest = JSON.parse(readFileSync(join(packages, directory, "package.json"), "utf8"));
      return Object.entries(manifest.exports).flatMap(([entry, { "@rookery/source": source }]) =>
        source === undefined || entry.startsWith("./internal")
          ? []
          : [[join(packages, directory, source), manifest.name + entry.slice(1)] as const],
      );
    }),
  );
}
