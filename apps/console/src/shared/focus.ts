/** Where the focus goes, so that the keyboard alone is enough. */
import { useEffect, useRef } from "preact/hooks";

/**
 * Use as `ref` to focus a form's field when it opens. The attribute `autofocus` does that only while nothing on the
 * page has had the focus.
 */
export function focus(element: HTMLElement | null): void {
  element?.focus();
}

/** Use as `ref` of the button that opens a form: the focus returns to the button when the form closes. */
export function useFocusReturn(isOpen: boolean) {
  const button = useRef<HTMLButtonElement>(null);
  const was = useRef(isOpen);
  useEffect(() => {
    if (was.current && !isOpen) button.current?.focus();
    was.current = isOpen;
  }, [isOpen]);
  return button;
}
