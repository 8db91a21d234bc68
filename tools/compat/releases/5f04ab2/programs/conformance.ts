/** @rookery/storage/conformance, as its README says: a vitest file of whoever writes an engine. */
import { openMemoryEngine } from "@rookery/storage";
import {
  entriesAfter,
  type Faults,
  type OpenOptions,
  type Subject,
  storageEngineSuite,
} from "@rookery/storage/conformance";
import { equal } from "../../support.js";
import { OwnEngine } from "./lib/engine.js";

/** Vitest's own, a global here: its types would take longer to read than all others together. */
declare const it: (name: string, act: () => void) => void;

storageEngineSuite({
  name: "mine",
  supports: { durability: false, lock: false },
  open: async ({ tables, identity }: OpenOptions) => new OwnEngine(tables, identity),
});

const withFaults: Subject = {
  name: "with faults",
  supports: { durability: false, lock: false },
  open: async ({ tables }) => openMemoryEngine({ tables }),
  faults: (engine): Faults => {
    const memory = engine as ReturnType<typeof openMemoryEngine>;
    return {
      hold: () => memory.hold(),
      release: () => memory.release(),
      failNextLogFlush: () => memory.failNext("log"),
      fill: () => memory.setSpace("none"),
      makeRoom: () => memory.setSpace("ok"),
    };
  },
};
storageEngineSuite(withFaults);

it("makes entries that follow a position", () => {
  const [first, second] = entriesAfter({ index: 0, epoch: 0, counter: 0, chain: 0 }, 2, (index) =>
    Buffer.from(`${index}`),
  );
  equal([first?.index, second?.index, `${second?.payload}`], [1, 2, "2"]);
});
