/** The types of *entities*: the results of statements, in the JSON of ksqlDB's REST API. `@type` names the kind. */

interface EntityBase {
  readonly statementText: string;
  readonly warnings: readonly { readonly message: string }[];
}

/** The result of one statement, as in ksqlDB's REST API. */
export type Entity = EntityBase & KsqlEntityBody;

export type KsqlEntityBody =
  | CommandStatusEntity
  | SourcesEntity
  | SourceDescriptions
  | QueriesEntity
  | QueryDescription
  | QueryDescriptions
  | FunctionNames
  | FunctionDescription
  | TopicsEntity
  | TypesEntity
  | PropertiesEntity
  | VariablesEntity
  | CreatedConnector
  | DroppedConnector
  | ConnectorsEntity
  | ConnectorPlugins
  | ConnectorDescription
  | AssertionResult
  | WarningEntity;

/** The result of CREATE, DROP, TERMINATE and all other statements that change something. */
export interface CommandStatusEntity {
  readonly "@type": "currentStatus";
  /** For example `stream/ORDERS/create`. */
  readonly commandId: string;
  readonly commandStatus: {
    readonly status: "QUEUED" | "EXECUTING" | "SUCCESS" | "ERROR";
    readonly message: string;
    readonly queryId: string | null;
  };
  readonly commandSequenceNumber: number;
  /** For a new view: what its readers can rely on, as a sentence. */
  readonly guarantee?: string;
}

export interface SourcesEntity {
  readonly "@type": "streams" | "tables";
  readonly streams?: readonly SourceInfo[];
  readonly tables?: readonly (SourceInfo & {
    readonly isWindowed: boolean;
    /** Set for a stored table. The names are spelled as in the dialect `postgresql`. */
    readonly stored?: { readonly name: string; readonly set: string };
  })[];
}

export interface SourceInfo {
  readonly type: "STREAM" | "TABLE";
  readonly name: string;
  readonly topic: string;
  readonly keyFormat: string;
  readonly valueFormat: string;
}

export interface FieldInfo {
  readonly name: string;
  readonly schema: SchemaInfo;
  readonly type?: "KEY" | "HEADER";
  /** The header that the column reads. */
  readonly headerKey?: string;
}

export interface SchemaInfo {
  readonly type: string;
  readonly fields: readonly FieldInfo[] | null;
  /** The item type of an ARRAY, or the value type of a MAP. */
  readonly memberSchema: SchemaInfo | null;
  /** `{ precision: 6, scale: 2 }` of a DECIMAL. */
  readonly parameters?: Readonly<Record<string, number>>;
}

export interface SourceDescription {
  /** Only in the dialect `postgresql`: the source with the names and types of that dialect. */
  readonly postgresql?: {
    readonly kind: string;
    readonly name: string;
    readonly columns: readonly { readonly name: string; readonly type: string; readonly details: string }[];
  };
  /** Only for a materialized view. */
  readonly view?: DescribedView;
  readonly name: string;
  readonly windowType: string | null;
  readonly readQueries: readonly QueryInfo[];
  readonly writeQueries: readonly QueryInfo[];
  readonly fields: readonly FieldInfo[];
  readonly type: "STREAM" | "TABLE";
  /** The column with the timestamp of a row; "" for that of the record. */
  readonly timestamp: string;
  /** Human-readable, in several lines. Set with EXTENDED only, like all fields below but the formats and the topic. */
  readonly statistics: string;
  readonly errorStats: string;
  readonly extended: boolean;
  readonly keyFormat: string;
  readonly valueFormat: string;
  readonly topic: string;
  readonly partitions: number;
  readonly replication: number;
  readonly statement: string;
}

/** The current version of a materialized view. */
export interface DescribedView {
  readonly queryId: string;
  /** What its readers can rely on, as a sentence. */
  readonly guarantee: string;
  /** False if it runs in stages. */
  readonly hasLiveQueries: boolean;
  /** Those that follow it on this server. */
  readonly liveQueryCount: number;
  /** For example `newest (customer, id DESC)`. */
  readonly indexes: readonly string[];
  /** Why it is stopped (`view-stopped`) or may be wrong (`view-in-doubt`). */
  readonly problems: readonly { readonly code: string; readonly details: readonly string[] }[];
  /** How far the next version has come, in several lines. */
  readonly replacement?: string | undefined;
  /** Lines that say how far it has read. */
  readonly progress: readonly string[];
  /** It has everything that the original sources had committed at this time. */
  readonly completeMs?: number | undefined;
  /** The connectors that it waits for. */
  readonly silentConnectors: readonly string[];
  /** Its plan. `inputs` are earlier positions in this list, and a `size` is a text such as `3 rows`. */
  readonly operators: readonly {
    readonly text: string;
    readonly inputs: readonly number[];
    readonly state?: { readonly keeps: string; readonly size: string };
  }[];
}

export interface SourceDescriptions {
  readonly "@type": "sourceDescription" | "source_descriptions";
  readonly sourceDescription?: SourceDescription;
  readonly sourceDescriptions?: readonly SourceDescription[];
}

export interface QueryInfo {
  readonly id: string;
  readonly queryString: string;
  readonly sinks: readonly string[];
  readonly sinkKafkaTopics: readonly string[];
  /** The state on this server. */
  readonly state: QueryDisplayState;
  /** The number of servers in each state. */
  readonly statusCount?: Readonly<Partial<Record<QueryDisplayState, number>>>;
  readonly queryType: "PERSISTENT" | "PUSH";
  /** The reason of the state ERROR. ksqlDB has it only in `queryErrors` of EXPLAIN. */
  readonly reason?: string;
}

export type QueryDisplayState = "RUNNING" | "PAUSED" | "ERROR";

export interface QueriesEntity {
  readonly "@type": "queries";
  readonly queries: readonly QueryInfo[];
}

/** The result of EXPLAIN. */
export interface QueryDescription {
  readonly "@type": "queryDescription";
  readonly queryDescription: DescribedQuery;
}

/** The result of SHOW QUERIES EXTENDED. */
export interface QueryDescriptions {
  readonly "@type": "query_descriptions";
  readonly queryDescriptions: readonly DescribedQuery[];
  /** The copies of stored tables, which have no statement of their own. It is missing if there are none. */
  readonly storedTables?: readonly { readonly name: string; readonly queryId: string; readonly completeMs?: number }[];
}

export interface DescribedQuery {
  /** "" for a statement that is not running. */
  readonly id: string;
  readonly statementText: string;
  readonly windowType?: string | null;
  readonly fields: readonly FieldInfo[];
  readonly sources: readonly string[];
  readonly sinks: readonly string[];
  readonly topology: string;
  readonly executionPlan: string;
  readonly overriddenProperties: Readonly<Record<string, string>>;
  readonly state: QueryDisplayState | null;
  readonly queryType: "PERSISTENT" | "PUSH" | "PULL";
  /** The most recent errors. */
  readonly queryErrors?: readonly QueryError[];
  /** The tasks on this server, and the lag of each in records. */
  readonly tasksMetadata?: readonly { readonly taskId: string; readonly lag: number }[];
  /** The materialized view that it computes, as the dialect `postgresql` spells it. */
  readonly view?: string;
  /** A view has everything that the original sources had committed at this time. */
  readonly completeMs?: number;
}

export interface QueryError {
  readonly timestamp: number;
  readonly errorMessage: string;
  /** `USER`: a row was invalid, and the query continues. `SYSTEM`: the query has failed, and restarts. */
  readonly type: "USER" | "SYSTEM";
}

export interface FunctionNames {
  readonly "@type": "function_names";
  readonly functions: readonly { readonly name: string; readonly type: string; readonly category: string }[];
}

export interface FunctionDescription {
  readonly "@type": "describe_function";
  readonly name: string;
  readonly description: string;
  readonly type: string;
  readonly functions: readonly {
    readonly arguments: readonly { readonly name: string; readonly type: string; readonly isVariadic: boolean }[];
    readonly returnType: string;
    readonly description: string;
  }[];
}

export interface TopicsEntity {
  readonly "@type": "kafka_topics" | "kafka_topics_extended";
  readonly topics: readonly {
    readonly name: string;
    /** The number of replicas of each partition. */
    readonly replicaInfo: readonly number[];
    readonly consumerCount?: number;
    readonly consumerGroupCount?: number;
  }[];
}

export interface TypesEntity {
  readonly "@type": "type_list";
  readonly types: Readonly<Record<string, SchemaInfo>>;
}

export interface PropertiesEntity {
  readonly "@type": "properties";
  readonly properties: readonly {
    readonly name: string;
    readonly scope: "KSQL" | "EMBEDDED QUERY";
    readonly value: string | null;
    readonly editable: boolean;
  }[];
  /** The names of the properties that the session has set. */
  readonly overwrittenProperties?: readonly string[];
}

export interface VariablesEntity {
  readonly "@type": "variables";
  readonly variables: readonly { readonly name: string; readonly value: string }[];
}

/** As Connect's REST API returns it. */
export interface ConnectorInfo {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  readonly tasks: readonly { readonly connector: string; readonly task: number }[];
  readonly type: string;
}

/** As Connect's REST API returns it. */
export interface ConnectorStateInfo {
  readonly name: string;
  readonly connector: ConnectorState;
  readonly tasks: readonly (ConnectorState & { readonly id: number })[];
  readonly type: string;
}

interface ConnectorState {
  readonly state: string;
  readonly worker_id: string;
  /** Why it has failed. */
  readonly trace?: string;
}

/** The result of CREATE SOURCE CONNECTOR and CREATE SINK CONNECTOR. */
export interface CreatedConnector {
  readonly "@type": "connector_info";
  readonly info: ConnectorInfo;
}

export interface DroppedConnector {
  readonly "@type": "drop_connector";
  readonly connectorName: string;
}

export interface ConnectorsEntity {
  readonly "@type": "connector_list";
  readonly connectors: readonly {
    readonly name: string;
    readonly type: string;
    readonly className: string;
    /** For example `RUNNING (1/1 tasks RUNNING)`. */
    readonly state: string;
  }[];
}

export interface ConnectorPlugins {
  readonly "@type": "connector_plugins_list";
  readonly connectorsPlugins: readonly {
    readonly className: string;
    readonly type: string;
    readonly version: string;
  }[];
}

export interface ConnectorDescription {
  readonly "@type": "connector_description";
  readonly connectorClass: string;
  /** A sink has everything that the original sources had committed at this time. */
  readonly completeMs?: number;
  readonly status: ConnectorStateInfo;
  /** The streams and tables over the connector's topics. */
  readonly sources: readonly SourceDescription[];
  readonly topics: readonly string[];
}

/** The result of ASSERT TOPIC and ASSERT SCHEMA. */
export interface AssertionResult {
  readonly "@type": "assert_topic" | "assert_schema";
  readonly exists: boolean;
  readonly topicName?: string;
  /** Of ASSERT SCHEMA, as far as they were given. */
  readonly subject?: string | null;
  readonly id?: number | null;
}

/** Nothing was done, for the reason in `message`: for example CREATE … IF NOT EXISTS. */
export interface WarningEntity {
  readonly "@type": "warning_entity";
  readonly message: string;
}
