/** Writes the site to `dist/site`, with the reference of the API. It opens from disk, and from any web server. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { sourcesIn } from "./files.ts";
import { ANSWERS } from "./queries.ts";
import { writeApiReference } from "./references/api.ts";
import { stepsOf } from "./references/transcript.ts";
import { Search } from "./search.ts";
import { documentOf, entriesOf, readSite } from "./site.ts";

const repository = fileURLToPath(new URL("../../../", import.meta.url));
const target = fileURLToPath(new URL("../dist/site/", import.meta.url));

const site = readSite(sourcesIn(repository), {
  ...stepsOf(readFileSync(join(repository, "packages/consensus/test/transcripts/case-of-five.txt"), "utf8")),
  api: await writeApiReference(repository, target),
});
if (site.dead.length > 0) throw new Error(`These links are broken:\n${site.dead.join("\n")}`);

function write(url: string, content: string | Buffer): void {
  const file = join(target, url);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

for (const page of site.pages) write(page.url, documentOf(site, page));
for (const [url, content] of site.files) write(url, content);
// A script and no JSON: pages that are opened from disk may read nothing else.
write("search.js", `globalThis.searchEntries = ${JSON.stringify(entriesOf(site))};\n`);
copyFileSync(new URL("../src/browser/site.css", import.meta.url), join(target, "site.css"));
copyFileSync(new URL("../dist/site.js", import.meta.url), join(target, "site.js"));

const search = new Search(entriesOf(site));
for (const [query, answer] of Object.entries(ANSWERS)) {
  const found = search.find(query, 3).map(({ url }) => url);
  if (found.some((url) => url.startsWith(answer))) continue;
  console.error(`The search for "${query}" must lead to ${answer}, but finds ${found.join(" ")}`);
  process.exitCode = 1;
}
console.log(join(target, "index.html"));
