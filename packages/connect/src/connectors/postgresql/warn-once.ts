/** Warnings that would otherwise be repeated for each row. */
import type { Logger } from "@samsa/env";

/** Returns a function that logs each text once. Texts name tables and columns, so there are few of them. */
export function warnOnce(logger: Logger): (text: string) => void {
  const logged = new Set<string>();
  return (text) => {
    if (!logged.has(text)) logger.warn(text);
    logged.add(text);
  };
}
