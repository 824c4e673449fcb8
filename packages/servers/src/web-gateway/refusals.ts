/**
 * Counts what the gateway refuses, and logs each cause at once, but only once a minute, because thousands of browser
 * clients may
 * try again and again.
 */
import type { World } from "@samsa/env";

const refusalReasons = ["origin", "address", "limit", "broker", "message"] as const;
/**
 * `origin`: the browser client is not allowed; `address`: the path or the broker is unknown; `limit`: there are too
 * many
 * connections; `broker`: the broker cannot be reached; `message`: the browser client has sent invalid or too much data.
 */
export type RefusalReason = (typeof refusalReasons)[number];

const roundMs = 60_000;
/** Different lines in a round. */
const linesMax = 20;

export class RefusedConnectionLog {
  readonly counts: Record<RefusalReason, number> = { origin: 0, address: 0, limit: 0, broker: 0, message: 0 };
  readonly #world: Pick<World, "clock" | "logger">;
  /** How often each line was repeated in this round. */
  readonly #repeated = new Map<string, number>();
  #unwritten = 0;

  constructor(world: Pick<World, "clock" | "logger">) {
    this.#world = world;
  }

  /** `line` names the cause, and the setting if there is one. */
  add(reason: RefusalReason, line: string): void {
    this.counts[reason]++;
    if (this.#repeated.size === 0) this.#world.clock.setTimer(roundMs, () => this.#endRound(), { background: true });
    const repeated = this.#repeated.get(line);
    if (repeated !== undefined) this.#repeated.set(line, repeated + 1);
    else if (this.#repeated.size === linesMax) this.#unwritten++;
    else {
      this.#repeated.set(line, 0);
      this.#world.logger.warn(line);
    }
  }

  #endRound(): void {
    const { logger } = this.#world;
    for (const [line, repeated] of this.#repeated) if (repeated > 0) logger.warn(line, { repeated });
    if (this.#unwritten > 0)
      logger.warn("More browser clients were refused for other reasons", { refused: this.#unwritten });
    this.#repeated.clear();
    this.#unwritten = 0;
  }
}
