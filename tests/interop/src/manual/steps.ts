/**
 * Reads the steps of a page. A comment before a code block makes it one: `run` runs it once, `poll` repeats it until it
 * succeeds, and `file NAME` saves it. A `text` block directly after a step has lines of its output.
 */

export interface Step {
  readonly kind: string;
  readonly file: string | undefined;
  readonly code: string;
  readonly output: string;
}

export function stepsOf(page: string): Step[] {
  const blocks = page.matchAll(/<!-- (run|poll|file)(?: (\S+))? -->\n```\w+\n(.*?)\n```(?:\n\n```text\n(.*?)\n```)?/gs);
  return Array.from(blocks, ([, kind = "", file, code = "", output = ""]) => ({ kind, file, code, output }));
}

/** Whether the shown lines are printed in their order. `…` stands for any text, and the width of spaces is ignored. */
export function hasLines(printed: string, shown: string): boolean {
  const linesOf = (text: string): string[] => text.split("\n").map((line) => line.trim().replaceAll(/\s+/g, " "));
  const remaining = linesOf(printed);
  for (const line of linesOf(shown).filter((each) => each !== "")) {
    const pattern = new RegExp(`^${RegExp.escape(line).replaceAll("…", ".*")}$`);
    const index = remaining.findIndex((each) => pattern.test(each));
    if (index === -1) return false;
    remaining.splice(0, index + 1);
  }
  return true;
}
