/** Asks before the user leaves a form with unsaved input. */
import { useLayoutEffect } from "preact/hooks";

let forms = 0;

export function useUnsaved(isUnsaved: boolean): void {
  useLayoutEffect(() => {
    if (!isUnsaved) return;
    const onUnload = (event: Event) => event.preventDefault();
    forms++;
    addEventListener("beforeunload", onUnload);
    return () => {
      forms--;
      removeEventListener("beforeunload", onUnload);
    };
  }, [isUnsaved]);
}

export function mayLeave(): boolean {
  return forms === 0 || confirm("Discard what you have typed? It is not saved.");
}
