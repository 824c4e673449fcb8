/** Warnings that would otherwise be repeated for each row. */
import type { Logger } from "@samsa/env";

const rememberedMax = 1000;

/** Returns a function that logs each text once. */
export function createWarnOnce(logger: Logger): (text: string) => void {
  const logged = new Set<string>();
  return (text) => {
    if (logged.has(text)) return;
    if (logged.size === rememberedMax) logged.clear();
    logged.add(text);
    logger.warn(text);
  };
}
