/**
 * What every change has in common: it describes its effect, is confirmed, and after a conflicting write shows both
 * values.
 */
import type { Refusal, StatFacts } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { Refused } from "../shared/server.ts";
import { askForLogin } from "../shared/user.tsx";

export interface Change {
  readonly isBusy: boolean;
  readonly refusal: Pick<Refusal, "error" | "code" | "current"> | undefined;
  run(act: () => Promise<void>): Promise<void>;
  forget(): void;
}

export function useChange(): Change {
  const [isBusy, setBusy] = useState(false);
  const [refusal, setRefusal] = useState<Change["refusal"]>();
  return {
    isBusy,
    refusal,
    forget: () => setRefusal(undefined),
    async run(act) {
      setBusy(true);
      setRefusal(undefined);
      let said = await refusalOf(act);
      if (said?.code === "login" && (await askForLogin())) said = await refusalOf(act);
      setRefusal(said);
      setBusy(false);
    },
  };
}

async function refusalOf(act: () => Promise<void>): Promise<Change["refusal"]> {
  try {
    await act();
    return undefined;
  } catch (error) {
    return error instanceof Refused ? error.refusal : { error: (error as Error).message, code: "failed" };
  }
}

/**
 * The state of the znode to which a form applies: the first one that is known while the form is open. Later answers of
 * the server do not move it, so that a change which the user has not seen is a conflict.
 */
export function useBase<T>(isOpen: boolean, current: T | undefined): readonly [T | undefined, (base: T) => void] {
  const base = useRef<T>(undefined);
  const [, setRebased] = useState<T>();
  base.current = isOpen ? (base.current ?? current) : undefined;
  return [
    base.current,
    (next) => {
      base.current = next;
      setRebased(next);
    },
  ];
}

/** @param children - Their value, and the user's choices. */
export function Conflict({
  mine,
  theirs,
  children,
}: {
  readonly mine: StatFacts;
  readonly theirs: StatFacts;
  readonly children: ComponentChildren;
}) {
  return (
    <div class="conflict" role="alert">
      <p>
        <span class="look">▲</span> Somebody has changed this znode meanwhile
        {theirs.czxid !== mine.czxid && ": it was deleted and created again"}. Your change was not applied.
      </p>
      <h2>Their version {theirs.version}</h2>
      {children}
    </div>
  );
}

/** The two ways out of a conflict. The user's own value follows them. */
export function Choices({ onChoose }: { onChoose(whose: "theirs" | "mine"): void }) {
  return (
    <>
      <p class="actions">
        <button type="button" onClick={() => onChoose("theirs")}>
          Take theirs
        </button>
        <button type="button" onClick={() => onChoose("mine")}>
          Keep mine, and replace theirs when I save
        </button>
      </p>
      <h2>Yours</h2>
    </>
  );
}

export function Confirm({
  change,
  label,
  onCancel,
  children,
}: {
  readonly change: Change;
  readonly label: string;
  readonly onCancel: () => void;
  readonly children: ComponentChildren;
}) {
  return (
    <>
      {change.refusal !== undefined && (
        <p role="alert">
          <span class={change.refusal.code === "failed" ? "broken" : "look"}>▲</span> {change.refusal.error}
        </p>
      )}
      <p class="will">{children}</p>
      <p class="actions">
        <button type="submit" class="main" disabled={change.isBusy}>
          {label}
        </button>
        <button type="button" onClick={onCancel}>
          Cancel
        </button>
      </p>
    </>
  );
}
