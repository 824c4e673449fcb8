/** For tests that call a built-in connector without a worker. */
import type { Problem } from "@samsa/health/problems";

/** Returns the part of a context that passes the details of all problems to the listener. */
export function withProblemDetails(listener: (detail: string) => void): object {
  const raise = ({ details }: Problem): void => listener(details.join("\n"));
  return { problems: { raise, setCurrent: (all: readonly Problem[]) => all.forEach(raise) } };
}
