/**
 * Registers the queries whose rows a client is reading from this server, so that they can be listed and terminated. A
 * *push* query (EMIT CHANGES) runs until it is closed, and a *pull* query ends by itself.
 */

import type { Statement } from "../../../language/statements/statement.ts";
import type { MemoryAccount } from "../../reads/query-memory.ts";

export interface TransientQuery {
  readonly id: string;
  readonly statementText: string;
  /** The query runs until it is closed. */
  readonly isPush: boolean;
  readonly ending: AbortController;
}

export class TransientQueries {
  readonly #queries = new Map<string, TransientQuery>();

  /** The statements of push queries by id. */
  get push(): ReadonlyMap<string, string> {
    const push = [...this.#queries.values()].filter(({ isPush }) => isPush);
    return new Map(push.map(({ id, statementText }) => [id, statementText]));
  }

  /** Registers the query while its items are read, and then frees its memory. */
  async *follow<Item>(query: TransientQuery, items: AsyncIterable<Item>, memory: MemoryAccount): AsyncGenerator<Item> {
    this.#queries.set(query.id, query);
    try {
      yield* items;
    } finally {
      memory.close();
      this.#queries.delete(query.id);
    }
  }

  /**
   * Returns the id of the query that a TERMINATE statement refers to. Case-insensitive, since unquoted names are in
   * upper case.
   */
  terminatedBy(statement: Statement): string | undefined {
    if (statement.type !== "control query" || statement.action !== "TERMINATE" || statement.query === "ALL")
      return undefined;
    const name = statement.query.name.toUpperCase();
    return [...this.#queries.keys()].find((id) => id.toUpperCase() === name);
  }

  /** Returns false if there is no query with that id. */
  end(id: string): boolean {
    const query = this.#queries.get(id);
    query?.ending.abort();
    return query !== undefined;
  }

  endAll(): void {
    for (const { ending } of this.#queries.values()) ending.abort();
  }
}
