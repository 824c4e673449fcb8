/**
 * A transaction that takes a round trip only when its caller needs a result, and for its commit.
 *
 * Invariants: statements run in the order of the calls; an optimistic transaction commits only if its assumptions were true.
 */
import type { ReservedSql } from "postgres";
import { rejectEachIfSilent, rejectIfSilent, type SilenceProbe } from "../../silent-connection.ts";
import { CopyRowParser, type CopyTextRow } from "./copy-rows.ts";
import { type Parameter, type Queries, type Statement, type StatementResult, sendStatements } from "./statements.ts";

export interface TransactionOptions {
  /** What follows BEGIN. */
  readonly mode?: string;
  /** See `expectNoRows`. */
  readonly isOptimistic?: boolean;
}

export interface BatchLimits {
  readonly rowsMax: number;
  readonly bytesMax: number;
}

/** The transaction must be repeated without `isOptimistic`. */
export class AssumptionFailed extends Error {
  override readonly name = "AssumptionFailed";
}

/** What the statements of a sink need. */
export interface PipelinedQueries extends Queries {
  /** The statement goes with the next round trip, which rejects if it fails. `onCount` gets the number of its rows. */
  send(text: string, parameters?: readonly Parameter[], onCount?: (count: number) => void): void;
  /**
   * For a SELECT that nearly always finds nothing. An optimistic transaction returns no rows at once, and a later round
   * trip rejects with AssumptionFailed if there were some.
   */
  expectNoRows<Row extends object>(text: string, parameters?: readonly Parameter[]): Promise<Row[]>;
}

interface UnsentStatement extends Statement {
  readonly onCount?: ((count: number) => void) | undefined;
  readonly isAssumption?: true;
}

interface TransactionParts {
  readonly opening: readonly Statement[];
  readonly isOptimistic: boolean;
  readonly probe: SilenceProbe | undefined;
}

/** SQL cannot raise an error, so an assumption casts this text to a number. The server's log has it. */
const assumptionText = "Samsa repeats this transaction, since a cached result is outdated. Rows: ";
const invalidText = "22P02";

export class PostgresTransaction implements PipelinedQueries, Disposable {
  readonly #connection: ReservedSql;
  readonly #parts: TransactionParts;
  #unsent: UnsentStatement[] = [];
  #hasBegun = false;
  #isOptimistic: boolean;

  constructor(connection: ReservedSql, parts: TransactionParts) {
    this.#connection = connection;
    this.#parts = parts;
    this.#isOptimistic = parts.isOptimistic;
  }

  send(text: string, parameters: readonly Parameter[] = [], onCount?: (count: number) => void): void {
    this.#unsent.push({ text, parameters, onCount });
  }

  async query<Row extends object>(text: string, parameters?: readonly Parameter[]): Promise<Row[]> {
    this.send(text, parameters);
    return [...((await this.#flush()).at(-1) ?? [])] as Row[];
  }

  async expectNoRows<Row extends object>(text: string, parameters: readonly Parameter[] = []): Promise<Row[]> {
    if (!this.#isOptimistic) return this.query(text, parameters);
    const check = `SELECT concat('${assumptionText}', count(*))::int FROM (${text}) unexpected HAVING count(*) > 0`;
    this.#unsent.push({ text: check, parameters, isAssumption: true });
    return [];
  }

  /** The rows of a query. Unlike a cursor, COPY takes one round trip, and lets the reader stop after any row. */
  async *copy(query: string, { rowsMax, bytesMax }: BatchLimits): AsyncGenerator<CopyTextRow[]> {
    const { probe } = this.#parts;
    await this.#flush();
    const stream = await rejectIfSilent(this.#connection.unsafe(`COPY (${query}) TO STDOUT`).readable(), probe);
    const parser = new CopyRowParser();
    let rows: CopyTextRow[] = [];
    let bytes = 0;
    for await (const first of rejectEachIfSilent(stream as unknown as AsyncIterable<Buffer>, probe)) {
      // Each row is a chunk of its own, and a wait for one needs a timer.
      const chunk = stream.readableLength > 0 ? Buffer.concat([first, stream.read(stream.readableLength)]) : first;
      for (const { row, sizeInBytes } of parser.take(chunk)) {
        rows.push(row);
        bytes += sizeInBytes;
        if (rows.length < rowsMax && bytes < bytesMax) continue;
        yield rows;
        rows = [];
        bytes = 0;
      }
    }
    if (rows.length > 0) yield rows;
  }

  /** If `work` fails, only its statements are undone, and the transaction continues. */
  async savepoint(isOptimistic: boolean, work: () => Promise<void>): Promise<void> {
    this.#isOptimistic = isOptimistic;
    this.send("SAVEPOINT part");
    try {
      await work();
      await this.query("RELEASE part");
    } catch (error) {
      const cause = await this.#firstCause(error);
      await this.query("ROLLBACK TO part").catch(() => Promise.reject(cause));
      this.send("RELEASE part");
      throw cause;
    }
  }

  async commit(): Promise<void> {
    if (this.#hasBegun || this.#unsent.length > 0) await this.query("COMMIT");
  }

  /** Returns the first cause. The caller's `error` can be the result of a wrong assumption, or of a value that PostgreSQL refuses. */
  async rollBack(error: unknown): Promise<unknown> {
    const cause = await this.#firstCause(error);
    if (this.#hasBegun) await this.query("ROLLBACK").catch(() => {});
    return cause;
  }

  /** The library closes a connection whose transaction is still open. */
  [Symbol.dispose](): void {
    this.#connection.release();
  }

  async #firstCause(error: unknown): Promise<unknown> {
    if (this.#unsent.length === 0) return error;
    return this.#flush().then(
      () => error,
      (earlier: unknown) => earlier,
    );
  }

  async #flush(): Promise<StatementResult[]> {
    const statements: UnsentStatement[] = [...(this.#hasBegun ? [] : this.#parts.opening), ...this.#unsent];
    this.#hasBegun = true;
    this.#unsent = [];
    const results = await rejectIfSilent(sendStatements(this.#connection, statements), this.#parts.probe).catch(
      (error: { readonly code?: unknown; readonly index?: number }) => {
        throw error.code === invalidText && statements[error.index ?? -1]?.isAssumption
          ? new AssumptionFailed()
          : error;
      },
    );
    for (const [at, { count }] of results.entries()) statements[at]?.onCount?.(count);
    return results;
  }
}
