/**
 * Divides the failed rows of one expression or source by their scopes (`error-scopes.ts`). Each progress record lists
 * these *parts*, so their number and size are limited. Beyond a limit, the scopes forget one column after another, and
 * parts that have become equal are merged. The most varied column goes first. So a thousand bad products of one shop
 * become one part, which still spares the other shops.
 *
 * Invariant: a column stays forgotten while any part exists, so a retraction finds the part of its insertion.
 */

import type { ErrorScope, FailedRows } from "@samsa/client/internals";

export type PartDetails = Pick<FailedRows, "reason" | "condition" | "events">;

interface Part extends PartDetails {
  readonly scope: ErrorScope | undefined;
  readonly rows: number;
  /** The rows as of the last `settle`. A row that is retracted and inserted again in between is no new error. */
  readonly settledRows: number;
  readonly raisedMs: number;
}

export interface StoredParts {
  readonly forgotten: readonly string[];
  readonly parts: readonly Part[];
}

export const partsMax = 64;
/** The characters of the names and values in all scopes. */
const scopesLengthMax = 16 * 1024;
const repairedNote = ". That row has changed since, but other rows still have such an error";

export class FailureParts {
  readonly #forgotten: Set<string>;
  /** By the JSON of their scopes. */
  readonly #parts = new Map<string, Part>();

  constructor({ forgotten, parts }: StoredParts = { forgotten: [], parts: [] }) {
    this.#forgotten = new Set(forgotten);
    for (const part of parts) this.#merge(part);
  }

  /** `rows` is negative for a retraction, which needs `details` only if they name its row. */
  count(scope: ErrorScope | undefined, rows: number, details: PartDetails | undefined): void {
    const count = this.#parts.size;
    this.#merge({ reason: "", condition: "", ...details, scope, rows, settledRows: 0, raisedMs: 0 });
    if (this.#parts.size > count) this.#shrink();
  }

  /** Ends the parts without rows. Those that have grown count as raised now, unless only their row's values are new. */
  settle(nowMs: number): StoredParts {
    const parts = [...this.#parts.values()];
    const raisedMs = Math.max(nowMs, ...parts.map((part) => part.raisedMs + 1));
    const ended = parts.filter(({ rows, settledRows }) => rows === 0 && settledRows === 1);
    for (const [key, part] of this.#parts) {
      const { rows, settledRows, reason } = part;
      // The reason names the row.
      const former = rows === 1 ? ended.find((each) => each.reason === reason) : undefined;
      if (rows <= 0) this.#parts.delete(key);
      else if (rows <= settledRows) this.#parts.set(key, { ...part, settledRows: rows });
      else this.#parts.set(key, { ...part, settledRows: rows, raisedMs: former?.raisedMs ?? raisedMs });
    }
    return { forgotten: [...this.#forgotten], parts: [...this.#parts.values()] };
  }

  #merge(given: Part): void {
    const where = Object.entries(given.scope?.where ?? {}).filter(([name]) => !this.#forgotten.has(name));
    const isWhole = given.scope === undefined || (where.length === 0 && given.scope.columns === undefined);
    const scope = isWhole ? undefined : { ...given.scope, where: Object.fromEntries(where) };
    const key = JSON.stringify(scope ?? null);
    const known = this.#parts.get(key);
    if (known === undefined) return void this.#parts.set(key, { ...given, scope });
    const rows = known.rows + given.rows;
    // A part names only its last row, and nobody should look for an error in a row that is repaired.
    const isRepaired = given.rows < 0 && rows > 0 && given.reason === known.reason;
    this.#parts.set(key, {
      ...(given.rows > 0 ? given : known),
      ...(isRepaired && { reason: known.reason.replace(/\.?$/, repairedNote) }),
      scope,
      rows,
      settledRows: known.settledRows + given.settledRows,
      raisedMs: Math.max(known.raisedMs, given.raisedMs),
      events: mergeEvents(known.events, given.events),
    });
  }

  #shrink(): void {
    const isTooLong = (): boolean => [...this.#parts.keys()].join().length > scopesLengthMax;
    if (this.#parts.size <= partsMax && !isTooLong()) return;
    for (const [key, { rows }] of this.#parts) if (rows === 0) this.#parts.delete(key);
    while (this.#parts.size > partsMax || isTooLong()) {
      const parts = [...this.#parts.values()];
      const entries = parts.flatMap(({ scope }) => Object.entries(scope?.where ?? {}));
      const costs = Array.from(
        Map.groupBy(entries, ([name]) => name),
        ([name, own]) => {
          const values = [...new Set(own.map(([, value]) => value))];
          return { name, cost: parts.length > partsMax ? values.length : values.join().length };
        },
      );
      const [worst] = costs.sort((one, other) => other.cost - one.cost);
      if (worst === undefined) return;
      this.#forgotten.add(worst.name);
      this.#parts.clear();
      for (const part of parts) this.#merge(part);
    }
  }
}

/** Returns the later offset of each partition. */
export function mergeEvents(one: FailedRows["events"], other: FailedRows["events"]): FailedRows["events"] {
  if (one === undefined || other === undefined) return one ?? other;
  const offsets = { ...one.offsets };
  for (const [partition, offset] of Object.entries(other.offsets))
    offsets[partition] = Math.max(offset, offsets[partition] ?? offset);
  return { ...other, offsets };
}
