/**
 * The client of Kafka Connect's REST API, for the statements about connectors and for IMPORT FOREIGN SCHEMA. Samsa's
 * worker has further routes. One of them describes the tables that a source connector reads from its database.
 */
import { blockedSourceDetails, type OwnedProblem, problemsPath } from "@samsa/health/problems";
import type { ColumnSqlType } from "@samsa/values";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { ConnectorInfo, ConnectorStateInfo } from "../entities.ts";

/** Sends a request to a Connect worker. Rejects with an Error that has the worker's message. */
export type ConnectRequestSender = (
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  body?: unknown,
) => Promise<unknown>;

export interface ExpandedConnector {
  readonly info: ConnectorInfo;
  readonly status: ConnectorStateInfo;
}

export interface ConnectorTable {
  /** With its schema. */
  readonly table: string;
  readonly topic: string;
  readonly columns: readonly {
    readonly name: string;
    /** As `printType` writes it. */
    readonly type: string;
    readonly sqlType: string;
    readonly ownType?: ColumnSqlType;
    /** Its names in older records. */
    readonly formerNames?: readonly string[];
    /** The JSON of its default in the rows whose records are older than the column. */
    readonly missingValue?: string;
  }[];
  readonly key: readonly string[];
  readonly not_null?: readonly string[];
  /** Why the connector cannot read it. */
  readonly unread?: string;
  /** What the database must run before the connector gets all its rows and changes. */
  readonly needed_statements?: readonly string[];
  /** The columns of each unique constraint besides the key. */
  readonly unique?: readonly (readonly string[])[];
  /** The columns of each plain index. */
  readonly indexes?: readonly (readonly {
    readonly name: string;
    readonly descending: boolean;
    readonly nulls_first: boolean;
  }[])[];
  /** All other indexes. */
  readonly other_indexes?: readonly OtherIndex[];
  /** The tables whose rows it has by INHERITS, at any depth. */
  readonly inherited_by?: readonly { readonly table: string; readonly topic: string }[];
  readonly row_security?: boolean;
  /** By their columns, those that are not the database's. */
  readonly collations?: Readonly<Record<string, string>>;
  /** For a table without a key: the statement that gives it one, if that is evident. */
  readonly key_statement?: string;
}

export interface OtherRelation {
  /** With its schema. */
  readonly name: string;
  readonly kind: "view" | "materialized view" | "foreign table" | "unlogged table";
}

export interface OtherIndex {
  readonly name: string;
  readonly method: string;
  /** Each column or expression, with its operator class. */
  readonly items: readonly string[];
  readonly is_partial: boolean;
}

export interface DatabaseLocale {
  readonly time_zone: string;
  /** As COLLATE names it. Null for the order of code points. */
  readonly collation: string | null;
  /** The other settings that change results, by PostgreSQL's names in lower case. */
  readonly settings?: Readonly<Record<string, string>>;
}

type ConnectorTables =
  | { readonly unsupported: string }
  | {
      readonly key_format: string;
      readonly value_format: string;
      readonly creates_topics: boolean;
      readonly locale?: DatabaseLocale;
      readonly tables: readonly ConnectorTable[];
      readonly other_relations?: readonly OtherRelation[];
    };

export class ConnectApi {
  readonly #send: ConnectRequestSender;

  /** Throws StatementError if the server has no worker. */
  constructor(statement: SyntaxNode, send: ConnectRequestSender | undefined) {
    if (send === undefined)
      throw new StatementError(statement, "This server has no Connect worker. Set ksql.connect.url.");
    this.#send = send;
  }

  /** `planned`: a connector that may not exist yet. The key that may create it can list before it has any. */
  async names(planned?: string): Promise<readonly string[]> {
    const query = planned === undefined ? "" : `?planned=${encodeURIComponent(planned)}`;
    return this.#get(`/connectors${query}`);
  }

  async all(): Promise<readonly ExpandedConnector[]> {
    return Object.values(await this.#get<object>("/connectors?expand=info&expand=status"));
  }

  /** `defaults` names the settings that the worker has added. Kafka Connect adds none. `planned` is as in `names`. */
  async configurations(
    planned: string,
  ): Promise<readonly { readonly info: ConnectorInfo; readonly defaults?: readonly string[] }[]> {
    const path = `/connectors?expand=info&expand=defaults&planned=${encodeURIComponent(planned)}`;
    return Object.values(await this.#get<object>(path));
  }

  /** The transactions for which a source waits, as sentences. Kafka Connect has no such route. */
  async blockers(name: string): Promise<string[]> {
    return blockedSourceDetails(await this.#get<OwnedProblem[]>(problemsPath).catch(() => []), name);
  }

  async plugins(): Promise<readonly { readonly class: string; readonly type: string; readonly version: string }[]> {
    return this.#get("/connector-plugins");
  }

  async create(name: string, config: Readonly<Record<string, string>>): Promise<ConnectorInfo> {
    return (await this.#send("POST", "/connectors", { name, config })) as ConnectorInfo;
  }

  /** Also creates the connector. */
  async configure(name: string, config: Readonly<Record<string, string>>): Promise<void> {
    await this.#send("PUT", `${pathOf(name)}/config`, config);
  }

  /** Returns what stays in the other system. Kafka Connect does not tell. */
  async delete(name: string): Promise<readonly string[]> {
    const response = await this.#send("DELETE", `${pathOf(name)}?expand=warnings`);
    return (response as { readonly warnings?: readonly string[] } | undefined)?.warnings ?? [];
  }

  /** Kafka Connect lacks the route. */
  async completeMs(name: string): Promise<number | undefined> {
    const response = await this.#send("GET", `${pathOf(name)}/completeness`).catch(() => undefined);
    return (response as { readonly complete_ms?: number | null } | undefined)?.complete_ms ?? undefined;
  }

  /** The worker queries the database. Kafka Connect lacks the route. */
  async tables(name: string, topic?: string): Promise<ConnectorTables> {
    const query = topic === undefined ? "" : `?topic=${encodeURIComponent(topic)}`;
    return this.#get(`${pathOf(name)}/tables${query}`);
  }

  async describe(name: string): Promise<ExpandedConnector & { readonly topics: readonly string[] }> {
    const [info, status, used] = await Promise.all([
      this.#get<ConnectorInfo>(pathOf(name)),
      this.#get<ConnectorStateInfo>(`${pathOf(name)}/status`),
      this.#get<Record<string, { readonly topics: readonly string[] }>>(`${pathOf(name)}/topics`),
    ]);
    return { info, status, topics: used[name]?.topics ?? [] };
  }

  #get<Body>(path: string): Promise<Body> {
    return this.#send("GET", path) as Promise<Body>;
  }
}

function pathOf(name: string): string {
  return `/connectors/${encodeURIComponent(name)}`;
}

/** The error message for a missing connector. The dialect folds a name without quotes. */
export function missingConnectorErrorText(name: string, names: readonly string[]): string {
  const meant = names.find((each) => each.toLowerCase() === name.toLowerCase());
  return `There is no connector ${name}.${meant === undefined ? "" : ` Quote the name to keep its case: \`${meant}\`.`}`;
}
