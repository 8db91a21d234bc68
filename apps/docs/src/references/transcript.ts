/** The steps of a consensus transcript, for the page that explains them. */

/** The commands and the output of each numbered step, in a code block. The step N has the name `stepN`. */
export function stepsOf(transcript: string): Readonly<Record<string, string>> {
  const steps = new Map<string, string[]>();
  let step = "";
  for (const block of transcript.trim().split("\n\n")) {
    step = /^# (\d+)\. /.exec(block)?.[1] ?? step;
    if (step !== "" && !block.startsWith("#")) steps.set(step, [...(steps.get(step) ?? []), block]);
  }
  return Object.fromEntries(
    [...steps].map(([number, blocks]) => [`step${number}`, `\`\`\`text\n${blocks.join("\n\n")}\n\`\`\``]),
  );
}
