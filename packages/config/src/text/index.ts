/**
 * Java's text formats: properties files, JVM flags, and the encodings in which editors save them. It also has the
 * removed names of settings. This entry point does not load the settings.
 */
export { decodeText } from "@rookery/credentials/internal";
export { trimmed, unquoted } from "./as-typed.ts";
export { GENERATED_HEADING } from "./generated-heading.ts";
export { faultOfFlag, jaasFilePath, propertyOf, wordsOf } from "./jvm-flags.ts";
export { type PropertyEntry, parseProperties } from "./properties.ts";
export { removalOf } from "./removed-names.ts";
