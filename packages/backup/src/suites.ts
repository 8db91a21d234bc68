/** The suite that every place for backups passes, and a place in memory for tests. */
export { memoryStore } from "./store/memory-store.ts";
export { type ObjectStoreSubject, objectStoreSuite } from "./store/suite.ts";
