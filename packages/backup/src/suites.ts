/** The conformance suite for object stores, and an in-memory store for tests. */
export { type ObjectStoreSubject, objectStoreSuite } from "./store/suite.ts";
