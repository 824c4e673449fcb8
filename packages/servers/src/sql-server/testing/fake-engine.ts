/**
 * An in-memory engine for tests of the server: CREATE STREAM, SHOW, inserts of rows, SELECT * and PRINT. Like the real
 * engine, it refuses what it does not support.
 */
import {
  type CommandStatusEntity,
  type Entity,
  type PrintResult,
  parseStatements,
  type QueryResult,
  type ResultRow,
  type RowInserter,
  type SqlEngine,
  type SqlType,
  type Statement,
  StatementFailed,
} from "@samsa/sql";
import type { SourcesEntity, TopicsEntity } from "@samsa/sql/entities";

type Result = CommandStatusEntity | SourcesEntity | TopicsEntity;
type Columns = QueryResult["columns"];
type Options = Parameters<SqlEngine["query"]>[2];

interface Stream {
  readonly isTable: boolean;
  readonly columns: Columns;
  readonly rows: ResultRow[];
}

interface Following {
  readonly limit: number;
  readonly isPull: boolean;
  readonly signal: AbortSignal;
  readonly ended: () => void;
}

export class FakeSqlEngine implements SqlEngine {
  readonly serviceId = "default_";
  readonly clusterId = "a-cluster";
  readonly streams = new Map<string, Stream>();
  /** The running queries by id. */
  readonly running = new Map<string, AbortController>();
  /** The number of rows that queries have returned so far. */
  given = 0;
  isKafkaThere = true;
  /** Resolved when a row is inserted or a query ends. */
  #changed = Promise.withResolvers<void>();
  #queries = 0;
  #statements = 0;

  async [Symbol.asyncDispose](): Promise<void> {
    for (const query of this.running.values()) query.abort();
    this.change();
  }

  async execute(text: string): Promise<readonly Entity[]> {
    const entities: Entity[] = [];
    for (const statement of parseStatements(text)) {
      const statementText = text.slice(statement.at.start, statement.at.end);
      const refuse = (reason: string) => new StatementFailed(reason, statementText, entities);
      entities.push({ statementText, warnings: [], ...this.#executeOne(statement, refuse) });
    }
    return entities;
  }

  #executeOne(statement: Statement, refuse: (reason: string) => Error): Result {
    if (statement.type === "create source") {
      const { name } = statement.name;
      if (this.streams.has(name)) throw refuse(`${name} already exists.`);
      const columns = statement.columns.map((column) => ({
        name: column.name.name,
        type: { kind: column.dataType.type } as SqlType,
        isKey: column.role !== undefined,
      }));
      this.streams.set(name, { isTable: statement.kind === "TABLE", columns, rows: [] });
      return {
        "@type": "currentStatus",
        commandId: `stream/${name}/create`,
        commandStatus: { status: "SUCCESS", message: "Stream created", queryId: null },
        commandSequenceNumber: this.#statements++,
      };
    }
    if (statement.type !== "show") throw refuse("This test engine does not support that.");
    const names = [...this.streams.keys()];
    switch (statement.what) {
      case "STREAMS": {
        const formats = { keyFormat: "KAFKA", valueFormat: "JSON" };
        return {
          "@type": "streams",
          streams: names.map((name) => ({ type: "STREAM", name, topic: name, ...formats })),
        };
      }
      case "TOPICS":
        if (!this.isKafkaThere) throw refuse("No broker answers.");
        return { "@type": "kafka_topics", topics: names.map((name) => ({ name, replicaInfo: [1] })) };
      default:
        throw refuse("This test engine does not support that.");
    }
  }

  async query(text: string, _: unknown, { signal }: Options): Promise<QueryResult | PrintResult> {
    const [statement] = parseStatements(text);
    const [name, limit] =
      statement?.type === "select"
        ? [statement.from.name.name, statement.limit]
        : statement?.type === "print topic"
          ? [statement.topic.value, statement.limit]
          : [];
    const stream = this.streams.get(name ?? "");
    if (statement === undefined || stream === undefined) throw new StatementFailed(`${name} does not exist.`, text, []);
    const isPull = statement.type === "select" && statement.emit === undefined;
    const queryId = `query_${++this.#queries}`;
    const end = new AbortController();
    const ended = () => {
      this.running.delete(queryId);
      this.change();
    };
    const anyEnd = AbortSignal.any([signal, end.signal]);
    anyEnd.addEventListener("abort", ended);
    this.running.set(queryId, end);
    this.change();
    const rowLimit = Number(limit ?? Infinity);
    const rows = this.#follow(stream, { limit: rowLimit, isPull, signal: anyEnd, ended });
    const { columns, isTable } = stream;
    if (statement.type === "select")
      return { type: "rows", queryId, kind: isPull ? "pull" : "push", columns, isTable, limit: rowLimit, rows };
    return { type: "lines", queryId, lines: linesOf(rows) };
  }

  async *#follow({ rows }: Stream, { limit, isPull, signal, ended }: Following): AsyncGenerator<ResultRow> {
    try {
      for (let index = 0; index < limit; index++) {
        while (index === rows.length && !isPull && !signal.aborted) await this.#changed.promise;
        const row = rows[index];
        if (row === undefined || signal.aborted) return;
        this.given++;
        yield row;
      }
    } finally {
      ended();
    }
  }

  closeQuery(queryId: string): boolean {
    const query = this.running.get(queryId);
    query?.abort();
    return query !== undefined;
  }

  async inserter(target: string): Promise<RowInserter> {
    const stream = this.streams.get(target.toUpperCase());
    if (stream === undefined) throw new Error(`${target} does not exist.`);
    return {
      insert: async (row) => {
        const values = new Map(Object.entries(row).map(([name, value]) => [name.toUpperCase(), value]));
        const columns = stream.columns.map(({ name }) => values.get(name) ?? null) as ResultRow["columns"];
        if (values.size > columns.length) throw new Error("The row has too many columns.");
        stream.rows.push({ columns });
        this.change();
      },
    };
  }

  caughtUp(commandSequenceNumber: number): Promise<void> {
    return commandSequenceNumber < this.#statements ? Promise.resolve() : new Promise(() => {});
  }

  async untilOneRuns(): Promise<void> {
    while (this.running.size === 0) await this.untilChanged();
  }

  async untilNoneRuns(): Promise<void> {
    while (this.running.size > 0) await this.untilChanged();
  }

  untilChanged(): Promise<void> {
    return this.#changed.promise;
  }

  /** Wakes everybody who waits for a change. */
  change(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}

async function* linesOf(rows: AsyncIterable<ResultRow>): AsyncGenerator<string> {
  for await (const { columns } of rows) yield `value: ${columns.join(", ")}`;
}
