/** Repeats work until the connector stops. A failure is logged, and the next turn tries again. */
import { messageWithCauses } from "../../connect-error.ts";
import type { ConnectorContext, SettingDefinitions } from "../../connector/index.ts";

type Context = Pick<ConnectorContext<SettingDefinitions>, "signal" | "logger" | "sleep">;

/** The first turn begins after the interval. The least interval is a tenth of a second. */
export async function runPeriodically(
  { signal, logger, sleep }: Context,
  seconds: number,
  what: string,
  work: () => Promise<void>,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await sleep(Math.max(seconds * 1000, 100));
      await work();
    } catch (error) {
      if (!signal.aborted)
        logger.warn(`${what} has failed, and is tried again in ${seconds} s: ${messageWithCauses(error)}`);
    }
  }
}
