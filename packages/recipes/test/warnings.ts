import { onTestFinished, vi } from "vitest";

/**
 * Catches the process warnings with these codes until the test ends. Others are still printed. A test cannot count on
 * getting one, because the recipes do not repeat a warning that another test of the process has caused.
 */
export function catchWarnings(...codes: readonly string[]): void {
  const emitWarning = process.emitWarning.bind(process);
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning, options) => {
    if (!codes.includes(options?.code ?? "")) emitWarning(warning, options);
  });
  onTestFinished(() => spy.mockRestore());
}
