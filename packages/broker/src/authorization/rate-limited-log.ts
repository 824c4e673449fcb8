/**
 * Keeps a log readable although clients can cause lines in it. The first of several equal lines is logged at once;
 * repetitions are counted, and logged with their number at the end of the minute. Each client may cause only a few
 * lines a minute, so that it can neither fill the disk nor hide what others do.
 */
import type { Clock, Timer } from "@samsa/env";

export const logRateLimitWindowMs = 60_000;
/** The number of different lines that one client may cause in a round. */
export const logLinesPerClientMax = 20;
/** The number of clients with a limit of their own in a round; the rest share one. */
const clientsMax = 200;

const others = "Others";

interface ClientLines {
  /** How often each line was repeated. */
  readonly repeated: Map<string, number>;
  /** The number of lines over the limit, which were not logged. */
  unwritten: number;
}

export class RateLimitedLog {
  readonly #clock: Clock;
  readonly #write: (line: string, fields?: Record<string, unknown>) => void;
  readonly #clients = new Map<string, ClientLines>();
  #round: Timer | undefined;

  constructor(clock: Clock, write: (line: string, fields?: Record<string, unknown>) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  add(client: string, line: string): void {
    this.#round ??= this.#clock.setTimer(logRateLimitWindowMs, () => this.close(), { background: true });
    const lines = this.#linesOf(client);
    const repeated = lines.repeated.get(line);
    if (repeated !== undefined) lines.repeated.set(line, repeated + 1);
    else if (lines.repeated.size === logLinesPerClientMax) lines.unwritten++;
    else {
      lines.repeated.set(line, 0);
      this.#write(line);
    }
  }

  /** Ends the round and logs the counts. The next line begins another one. */
  close(): void {
    this.#round?.cancel();
    this.#round = undefined;
    for (const [client, { repeated, unwritten }] of this.#clients) {
      for (const [line, times] of repeated) if (times > 0) this.#write(line, { repeated: times });
      if (unwritten > 0) this.#write(`Principal = ${client} caused more lines, which are suppressed`, { unwritten });
    }
    this.#clients.clear();
  }

  #linesOf(client: string): ClientLines {
    const known = this.#clients.get(client);
    if (known !== undefined) return known;
    if (this.#clients.size >= clientsMax && client !== others) return this.#linesOf(others);
    const lines = { repeated: new Map<string, number>(), unwritten: 0 };
    this.#clients.set(client, lines);
    return lines;
  }
}
