import { describe, expect, it } from "vitest";
import { CreateFlag, createMode, ErrorCode, errorName } from "./constants.ts";
import { kindOf, OPERATION_CODES, OpCode, opName } from "./operations.ts";

describe("the protocol's constants", () => {
  it("map from names to numbers and back", () => {
    for (const [name, code] of Object.entries(ErrorCode)) {
      expect(errorName(code)).toBe(name);
    }
    for (const [name, code] of Object.entries(OpCode)) {
      expect(opName(code)).toBe(name);
    }
    expect(errorName(-126)).toBeUndefined();
    expect(opName(10)).toBeUndefined();
  });

  it("map each create flag to its mode", () => {
    for (const [name, flag] of Object.entries(CreateFlag)) {
      const mode = createMode(flag);
      expect(mode?.sequential).toBe(name.includes("SEQUENTIAL"));
      expect(mode?.kind).toBe(
        name.includes("TTL")
          ? "ttl"
          : name.includes("EPHEMERAL")
            ? "ephemeral"
            : name === "CONTAINER"
              ? "container"
              : "persistent",
      );
    }
    expect([-1, 7, 0.5].map(createMode)).toEqual([undefined, undefined, undefined]);
  });
});

describe("kindOf", () => {
  it("returns the kind from the table of operations, and none for an unknown opcode", () => {
    for (const [{ kind }, opcode] of OPERATION_CODES) expect(kindOf(opcode)).toBe(kind);
    for (const unknown of [-2147483648, -12, 10, 108, 2147483647]) expect(kindOf(unknown)).toBe("internal");
  });
});
