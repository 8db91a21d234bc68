/**
 * What every change has in common: it describes its effect, is confirmed, and after a conflicting write shows both
 * values.
 */
import type { Refusal } from "@rookery/admin/internal/console";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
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
      try {
        await act();
      } catch (error) {
        const said =
          error instanceof Refused ? error.refusal : { error: (error as Error).message, code: "failed" as const };
        setRefusal(said);
        if (said.code === "login") askForLogin();
      } finally {
        setBusy(false);
      }
    },
  };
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
