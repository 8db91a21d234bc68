import { setImmediate as nextTurn } from "node:timers/promises";
import { type Client, CoordinationError } from "@rookery/client";
import { describe, expect, it } from "vitest";
import { Bell, pause } from "./auto-reset-event.ts";
import { isInterruption, retryTransient } from "./calls.ts";
import { abortable, aborted, limit, within } from "./waiting.ts";

const never = new Promise<never>(() => {});
const client = { state: "connected" } as Client;

function whenAborted(error: (reason: unknown) => unknown = (reason) => reason) {
  return (signal: AbortSignal) =>
    new Promise<never>((_, reject) => signal.addEventListener("abort", () => reject(error(signal.reason))));
}

describe("limits", () => {
  it("a limited wait ends with the signal's reason as the cause", async () => {
    const stop = new AbortController();
    const waiting = limit("baking", { signal: stop.signal }, whenAborted());
    stop.abort("burnt");
    await expect(waiting).rejects.toMatchObject({
      code: "ABORTED",
      cause: "burnt",
      outcome: "not-applied",
      message: "baking was aborted",
    });
    await expect(waiting).rejects.toBeInstanceOf(CoordinationError);
  });

  it("a limited wait ends after its timeout", async () => {
    const error = { code: "TIMEOUT", outcome: "not-applied", message: "baking took longer than 5 ms" };
    await expect(limit("baking", { timeoutMs: 5 }, whenAborted())).rejects.toMatchObject(error);
    await expect(within("baking", { timeoutMs: 5 }, never)).rejects.toMatchObject(error);
  });

  it("a limited wait begins nothing if the signal is already aborted, even if the result is available", async () => {
    let begun = false;
    const act = async () => {
      begun = true;
    };
    const signal = AbortSignal.abort("early");
    await expect(limit("baking", { signal }, act)).rejects.toMatchObject({ code: "ABORTED", cause: "early" });
    await expect(within("baking", { signal }, Promise.resolve(1))).rejects.toMatchObject({ code: "ABORTED" });
    expect(begun).toBe(false);
  });

  it.each([
    ["ABORTED", {}],
    ["TIMEOUT", { timeoutMs: 1 }],
  ] as const)("a limited wait keeps the outcome of the write in flight: %s", async (code, options) => {
    const stop = new AbortController();
    const call = whenAborted(
      (cause) => new CoordinationError("ABORTED", "setData was aborted", { cause, outcome: "unknown", path: "/a" }),
    );
    const waiting = limit("baking", { signal: stop.signal, ...options }, call);
    if (code === "ABORTED") stop.abort("burnt");
    await expect(waiting).rejects.toMatchObject({ code, outcome: "unknown", path: "/a" });
    await expect(waiting).rejects.toHaveProperty("cause", code === "ABORTED" ? "burnt" : undefined);
  });

  it("a limited wait reports the outermost limit that ended it", async () => {
    const inner = (signal: AbortSignal) => limit("kneading", { signal, timeoutMs: 60_000 }, whenAborted());
    await expect(limit("baking", { timeoutMs: 1 }, inner)).rejects.toMatchObject({
      code: "TIMEOUT",
      message: "baking took longer than 1 ms",
    });
  });

  it("a limited wait hides neither another error nor a result", async () => {
    const stop = new AbortController();
    const failing = limit("baking", { signal: stop.signal }, async (signal) => {
      await aborted(signal);
      throw new CoordinationError("NO_NODE", "no oven");
    });
    const done = limit("baking", { signal: stop.signal }, async (signal) => {
      await aborted(signal);
      return "bread";
    });
    stop.abort();
    await expect(failing).rejects.toMatchObject({ code: "NO_NODE" });
    expect(await done).toBe("bread");
  });

  it.each([-1, Number.NaN, 2 ** 31, Number.POSITIVE_INFINITY, "5", null])(
    "a limited wait refuses a timeout of %s",
    async (timeoutMs) => {
      const options = { timeoutMs: timeoutMs as number };
      await expect(limit("baking", options, async () => {})).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
      await expect(within("baking", options, never)).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    },
  );

  it("a limited wait leaves no timer behind", async () => {
    const timers = () => process.getActiveResourcesInfo().filter((name) => name === "Timeout").length;
    const before = timers();
    await limit("baking", { timeoutMs: 60_000 }, async () => {});
    await within("baking", { timeoutMs: 60_000 }, Promise.resolve());
    await expect(within("baking", { timeoutMs: 60_000 }, Promise.reject(new Error("no")))).rejects.toThrow("no");
    expect(timers()).toBe(before);
  });

  it("a limited wait causes no unhandled rejection of the work that it has given up", async () => {
    const late = () =>
      nextTurn().then(() => {
        throw new Error("late");
      });
    const signal = AbortSignal.abort("early");
    await expect(abortable(late(), signal)).rejects.toBe("early");
    await expect(within("baking", { signal }, late())).rejects.toMatchObject({ code: "ABORTED" });
    await expect(within("baking", { timeoutMs: -1 }, late())).rejects.toMatchObject({ code: "BAD_ARGUMENTS" });
    await nextTurn();
    await nextTurn();
  });
});

describe("a bell", () => {
  it("a bell remembers a ring between a read and the wait, until it is reset", async () => {
    const bell = new Bell();
    bell.ring();
    await bell.wait();
    await bell.wait();
    bell.reset();
    const start = performance.now();
    await bell.wait(undefined, 20);
    expect(performance.now() - start).toBeGreaterThanOrEqual(18);
    const waiting = bell.wait();
    bell.ring();
    await waiting;
  });

  it("a wait for a bell ends with the signal's reason", async () => {
    const stop = new AbortController();
    const waiting = new Bell().wait(stop.signal);
    const pausing = pause(60_000, stop.signal);
    stop.abort("enough");
    await expect(waiting).rejects.toBe("enough");
    await expect(pausing).rejects.toBe("enough");
    await expect(pause(0, stop.signal)).rejects.toBe("enough");
  });
});

describe("persistence", () => {
  it("retryTransient retries after interruptions, including timeouts of single calls", async () => {
    const codes = [
      "CONNECTION_LOSS",
      "SESSION_EXPIRED",
      "SESSION_MOVED",
      "THROTTLED",
      "TIMEOUT",
      "OVERLOADED",
    ] as const;
    const left = [...codes];
    const act = async () => {
      const code = left.shift();
      if (code !== undefined) throw new CoordinationError(code, code);
      return "done";
    };
    expect(await retryTransient(client, undefined, act)).toBe("done");
    expect(codes.map((code) => isInterruption(new CoordinationError(code, code)))).not.toContain(false);
  });

  it("retryTransient stops when the caller's limit ends, even if that is a timeout", async () => {
    let calls = 0;
    const waiting = limit("baking", { timeoutMs: 5 }, (signal) =>
      retryTransient(client, signal, () => {
        calls++;
        return abortable(never, signal);
      }),
    );
    await expect(waiting).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(calls).toBe(1);
  });

  it("retryTransient stops at the first permanent error", async () => {
    const error = new CoordinationError("NO_AUTH", "no");
    await expect(retryTransient(client, undefined, () => Promise.reject(error))).rejects.toBe(error);
  });
});
