/**
 * Converts the rows of a live query as its builder (Drizzle or Kysely) would convert those of a driver. `Conversion`
 * converts each new row once, and keeps the objects of unchanged rows. A plugin of Kysely can be asynchronous, so
 * `followConverted` keeps the updates in order meanwhile.
 *
 * A result's *frontier* promises that its rows also hold at later epochs. So it is removed while newer rows wait.
 */
import { parseExact } from "../exact-json.ts";
import { withoutFrontier } from "../frontier.ts";
import { failureOf, haveSameColumns, LiveError, type LiveResult, type ResultRows, type Update } from "../protocol.ts";
import type { SharedQueries } from "../shared-queries.ts";
import { restoreMicroseconds } from "./restore-microseconds.ts";

/** Returns one row for each. It may change the values that it gets. */
export type ConvertRows = (rows: unknown[][], names: readonly string[]) => unknown[] | Promise<unknown[]>;

export class Conversion<Row> {
  readonly #convert: ConvertRows;
  readonly #finish: (row: unknown) => Row;
  #last: { result: ResultRows; byText: ReadonlyMap<string, Row>; rows: readonly Row[] } | undefined;

  constructor(convert: ConvertRows, finish: (row: unknown) => Row) {
    this.#convert = convert;
    this.#finish = finish;
  }

  /** Unchanged rows, and an unchanged result, stay the same objects. Fails with a LiveError. */
  rowsOf(result: ResultRows): readonly Row[] | Promise<readonly Row[]> {
    const last = haveSameColumns(this.#last?.result, result) ? this.#last : undefined;
    if (last?.result.rows === result.rows) return last.rows;
    const texts = result.rows.filter((text) => !last?.byText.has(text));
    const complete = (converted: readonly unknown[]): readonly Row[] => {
      const byText = new Map(texts.map((text, at) => [text, this.#finish(restoreMicroseconds(converted[at], text))]));
      for (const text of result.rows) if (!byText.has(text)) byText.set(text, last?.byText.get(text) as Row);
      this.#last = { result, byText, rows: result.rows.map((text) => byText.get(text) as Row) };
      return this.#last.rows;
    };
    try {
      const names = result.columns.map(([name]) => name);
      const converted = texts.length === 0 ? [] : this.#convert(texts.map(parseExact) as unknown[][], names);
      return Array.isArray(converted) ? complete(converted) : converted.then(complete).catch(refuse);
    } catch (error) {
      return refuse(error);
    }
  }
}

function refuse(cause: unknown): never {
  throw Object.assign(new LiveError("invalid", `A row cannot be converted: ${failureOf(cause).message}`), { cause });
}

/** Follows the query with this key. The listener gets the converted rows with each result. */
export function followConverted<Row>(
  queries: SharedQueries,
  key: string,
  conversion: Conversion<Row>,
  listener: (update: Update, rows: readonly Row[]) => void,
  lingerMs?: number,
): () => void {
  let isStopped = false;
  let shown: { readonly update: Update; readonly rows: readonly Row[] } | undefined;
  /** The rows whose conversion has failed. They are not tried again for mere progress. */
  let refused: readonly string[] | undefined;
  /** The result that a plugin is converting, and the newest update since then. */
  let waiting: { result: LiveResult; next?: Update } | undefined;

  function show(update: Update, rows: readonly Row[]): void {
    [shown, refused] = [{ update, rows }, undefined];
    if (!isStopped) listener(update, rows);
  }

  function showFailure(result: LiveResult, error: unknown): void {
    show(failureOf(error), []);
    refused = result.rows;
  }

  function showLater(result: LiveResult, rows: Promise<readonly Row[]>): Promise<void> {
    const own: NonNullable<typeof waiting> = { result };
    waiting = own;
    const converted = rows.then(
      (each) => show(own.result, each),
      (error) => showFailure(result, error),
    );
    // `caughtUp` also waits for the update that has arrived meanwhile, but not for those after it.
    const withNext = converted.then(() => {
      waiting = undefined;
      queries.conversions.delete(withNext);
      return isStopped ? undefined : own.next && take(own.next);
    });
    queries.conversions.add(withNext);
    // The frontier moves on to epochs at which the shown rows are outdated.
    if (shown && "rows" in shown.update && shown.update.frontier) show(withoutFrontier(shown.update), shown.rows);
    return converted;
  }

  /** Returns a promise if the listener gets the update later. */
  function take(update: Update): Promise<void> | undefined {
    if (waiting !== undefined) {
      waiting.result = withoutFrontier(waiting.result);
      waiting.next = update;
    } else if ("error" in update) show(update, []);
    else if (update.rows !== refused)
      try {
        const rows = conversion.rowsOf(update);
        if ("then" in rows) return showLater(update, rows);
        show(update, rows);
      } catch (error) {
        showFailure(update, error);
      }
    return undefined;
  }

  const stop = queries.follow(key, take, lingerMs);
  return () => {
    isStopped = true;
    stop();
  };
}
