import { memoryStore } from "./memory-store.ts";
import { objectStoreSuite } from "./suite.ts";

objectStoreSuite({
  name: "memory",
  async open() {
    const objects = new Map<string, Buffer>();
    return { store: memoryStore(objects), again: () => memoryStore(objects) };
  },
});
