import { describe, expect, it } from "vitest";
import { CoordinationError } from "../errors.ts";
import { isTransient, retry } from "./retry.ts";

const lost = () => new CoordinationError("CONNECTION_LOSS", "lost");

describe("retry", () => {
  it("retry repeats a call after transient failures, and returns its result", async () => {
    const attempts: number[] = [];
    const result = await retry(
      async (attempt) => {
        attempts.push(attempt);
        if (attempt < 3) throw lost();
        return "done";
      },
      { pauseMs: 1 },
    );
    expect(result).toBe("done");
    expect(attempts).toEqual([0, 1, 2, 3]);
  });

  it("retry throws the last failure when its retries are used up", async () => {
    let tries = 0;
    const failing = retry(() => Promise.reject(new CoordinationError("THROTTLED", `${++tries}`)), {
      retries: 2,
      pauseMs: 1,
    });
    await expect(failing).rejects.toThrow("3");
    expect(tries).toBe(3);
  });

  it("retry does not repeat after a permanent failure, or one that `when` rejects", async () => {
    let tries = 0;
    const act = () => {
      tries++;
      return Promise.reject(new CoordinationError("NO_NODE", "none"));
    };
    await expect(retry(act)).rejects.toThrow("none");
    expect(tries).toBe(1);
    await expect(retry(act, { retries: 1, pauseMs: 1, when: () => true })).rejects.toThrow("none");
    expect(tries).toBe(3);
  });

  it("retry ends its pause when the signal is aborted", async () => {
    const controller = new AbortController();
    const waiting = retry(() => Promise.reject(lost()), { pauseMs: 1e9, pauseMsMax: 1e9, signal: controller.signal });
    await Promise.resolve();
    controller.abort(new Error("enough"));
    await expect(waiting).rejects.toThrow("enough");
  });

  it.each([{ retries: -1 }, { retries: Number.NaN }, { pauseMs: -1 }, { pauseMsMax: Number.POSITIVE_INFINITY }])(
    "retry refuses %o",
    async (options) => {
      const never = () => Promise.reject(new Error("was called"));
      await expect(retry(never, options)).rejects.toThrow(expect.objectContaining({ code: "BAD_ARGUMENTS" }));
    },
  );

  it("only errors of this package count as transient", () => {
    expect(isTransient(lost())).toBe(true);
    expect(isTransient(new Error("lost"))).toBe(false);
    expect(isTransient(undefined)).toBe(false);
  });

  it("retry does not by default repeat a write that may have been applied", async () => {
    const act = (operation: string) => {
      let tries = 0;
      const failing = () => {
        tries++;
        return Promise.reject(new CoordinationError("CONNECTION_LOSS", "lost", { operation, outcome: "unknown" }));
      };
      return { failing, tries: () => tries };
    };
    for (const operation of ["create", "multi", "setData", "setACL", "delete", "reconfig"]) {
      const once = act(operation);
      await expect(retry(once.failing, { retries: 2, pauseMs: 1 })).rejects.toMatchObject({
        code: "CONNECTION_LOSS",
        outcome: "unknown",
        operation,
        message: expect.stringMatching(/^lost; .*when: isTransient/),
      });
      expect(once.tries(), operation).toBe(1);
    }
    const told = act("create");
    await expect(retry(told.failing, { retries: 2, pauseMs: 1, when: isTransient })).rejects.toThrow("lost");
    expect(told.tries()).toBe(3);
  });

  it("retry throws an error of a subclass as it is, since that may carry a value", async () => {
    const error = new (class extends CoordinationError {})("CONNECTION_LOSS", "lost", { outcome: "unknown" });
    await expect(retry(() => Promise.reject(error))).rejects.toBe(error);
  });
});
