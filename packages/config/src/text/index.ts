/**
 * Java's text formats: properties files, JVM flags, and the encodings in which editors save them. It also has the
 * removed names of settings. This entry point does not load the settings.
 */
export { jaasFilePath, propertyOf, systemProperties, wordsOf } from "./jvm-flags.ts";
export { type PropertyEntry, parseProperties } from "./properties.ts";
export { removalOf } from "./removed-names.ts";
export { decodeText, type TextFile } from "./text-file.ts";
export { type TextLine, textLines } from "./text-lines.ts";
