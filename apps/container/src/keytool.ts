/** `keytool` in the image. */
import { importIntoStore } from "./store-import.ts";

try {
  await importIntoStore(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`keytool: ${(error as Error).message}.\n`);
  process.exitCode = 1;
}
