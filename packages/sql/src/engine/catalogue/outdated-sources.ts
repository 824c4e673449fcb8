/**
 * Remembers the streams and tables whose logged statement this server could not execute, for example without a
 * user-defined function. All servers replay one log of statements, so this server's catalogue then differs from theirs.
 * A query that depends on the difference must not run here, and gets an `outdatedBecause`. The caller reports the
 * result of each replayed statement, and lets `check` refuse new statements.
 */

import { StatementError } from "../../common/statement-error.ts";
import type { Statement } from "../../language/statements/statement.ts";
import { idOfInsertIntoQuery } from "./apply-statement.ts";
import { type Catalogue, withQuery } from "./catalogue.ts";
import { parseStoredStatement, type StoredStatement } from "./persistent-query.ts";
import { type ViewTransition, versionsOfView } from "./view-versions.ts";

export class UnavailableSources {
  /** The reason, by the name of the stream or table. */
  readonly #reasons = new Map<string, string>();
  /** The reason, by the id of an INSERT INTO query that only other servers know. */
  readonly #unknownInserts = new Map<string, string>();

  /** Throws a StatementError if servers that can execute all statements might not be able to execute this one. */
  check(statement: Statement): void {
    if (!isSourceChange(statement) || statement.type === "alter source" || statement.type === "alter table") return;
    const own = this.#reasons.get(statement.name.name);
    const isDrop = statement.type === "drop source";
    // Dropping an outdated source ends the difference.
    if (isDrop && own !== undefined) return;
    // Any other source may be read by a query that this server does not know.
    const reason = isDrop ? [...this.#reasons.values(), ...this.#unknownInserts.values()][0] : own;
    if (reason !== undefined)
      throw new StatementError(statement.name, `${statement.name.name} cannot be changed on this server. ${reason}`);
  }

  /**
   * Stops the query that the statement would have replaced or dropped. The server that executed a DROP has deleted the
   * query's offsets, so it would write all its rows again.
   */
  afterFailure(catalogue: Catalogue, logged: StoredStatement, number: number, error: Error): Catalogue {
    const statement = statementOf(logged);
    this.#forgetTerminated(statement);
    if (statement?.type === "insert select") {
      const id = idOfInsertIntoQuery(number);
      this.#unknownInserts.set(id, `It may be used by ${id}, which this server cannot execute: ${error.message}`);
    }
    if (!isSourceChange(statement)) return catalogue;
    const { name } = statement.name;
    const reason = `It depends on a statement for ${name} that this server cannot execute: ${error.message}`;
    if (statement.type === "drop source" && !catalogue.sources.has(name)) this.#reasons.delete(name);
    else this.#reasons.set(name, reason);
    const isReplacing = statement.type === "create source" && statement.isReplacing && statement.query !== undefined;
    if (!isReplacing && statement.type !== "drop source") return catalogue;
    const queries = new Map(catalogue.queries);
    for (const [id, query] of queries) {
      // A running query is restarted when its plan is another object.
      if (query.into === name) queries.set(id, { ...query, plan: { ...query.plan }, outdatedBecause: reason });
    }
    return { ...catalogue, queries };
  }

  /** Stops a view when a next version that only other servers know is about to take over its topic. */
  afterTransition(catalogue: Catalogue, { action, view, queryId }: ViewTransition): Catalogue {
    const { current } = versionsOfView(view, catalogue);
    if (action !== "switch" || current === undefined || catalogue.queries.has(queryId)) return catalogue;
    const outdatedBecause = `${view} was replaced. ${this.#reasons.get(view) ?? ""}`;
    return withQuery(catalogue, { ...current, plan: { ...current.plan }, outdatedBecause });
  }

  /** Stops a new or replaced query that uses such a source. On other servers it can have another id or columns. */
  afterSuccess(before: Catalogue, after: Catalogue, logged: StoredStatement): Catalogue {
    if (this.#unknownInserts.size > 0) this.#forgetTerminated(statementOf(logged));
    if (this.#reasons.size === 0) return after;
    for (const name of before.sources.keys()) if (!after.sources.has(name)) this.#reasons.delete(name);
    const queries = new Map(after.queries);
    for (const [id, query] of queries) {
      const reason = [query.into, ...query.reads].map((name) => this.#reasons.get(name)).find(Boolean);
      if (reason === undefined || before.queries.get(id)?.plan === query.plan) continue;
      this.#reasons.set(query.into, reason);
      queries.set(id, { ...query, outdatedBecause: reason });
    }
    return { ...after, queries };
  }

  #forgetTerminated(statement: Statement | undefined): void {
    if (statement?.type !== "control query" || statement.action !== "TERMINATE") return;
    if (statement.query === "ALL") this.#unknownInserts.clear();
    else this.#unknownInserts.delete(statement.query.name);
  }
}

const sourceChanges = [
  "create source",
  "create view",
  "refresh view",
  "drop source",
  "alter source",
  "alter table",
] as const;

function isSourceChange(
  statement: Statement | undefined,
): statement is Extract<Statement, { type: (typeof sourceChanges)[number] }> {
  return sourceChanges.some((type) => type === statement?.type);
}

function statementOf(logged: StoredStatement): Statement | undefined {
  try {
    return parseStoredStatement(logged);
  } catch {
    return undefined;
  }
}
