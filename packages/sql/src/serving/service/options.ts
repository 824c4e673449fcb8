/** The options of a server. */
import type { KafkaOptions } from "@samsa/client";
import type { RegistryOptions } from "@samsa/registry/api";
import type { AclLoader } from "../../engine/users/user.ts";
import type { SqlFunction } from "../../language/functions/sql-function.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import type { ConnectRequestSender } from "./statements/connect-api.ts";

/** The options of `openSql`. Those of `new Kafka` are included. */
export interface SqlOptions extends KafkaOptions {
  /** Servers with the same id share streams, tables and queries. `default_` by default, as in ksqlDB. */
  readonly serviceId?: string;
  /** The directory of the state stores; `samsa-sql` by default. Further servers in it take subdirectories. */
  readonly stateDirectory?: string;
  /** `host:port` at which other servers of the service reach this one. */
  readonly endpoint?: string;
  /**
   * Sends `POST /query-stream` to another server, for rows that it has. Without it, these rows are read from the topic,
   * which takes longer.
   */
  readonly forwardQuery?: QueryForwarder;
  /** Reaches the Connect worker for CREATE CONNECTOR and the like. Without it, these are refused. */
  readonly sendToConnect?: ConnectRequestSender;
  /** Reads the cluster's ACLs, if users authenticate. Without it this server does not run their queries. */
  readonly readRules?: AclLoader;
  /** How to reach the schema registry, for the formats AVRO, JSON_SR and PROTOBUF: `{ url: "http://localhost:8081" }`. */
  readonly registry?: RegistryOptions;
  /**
   * The dialect of calls that do not set `samsa.sql.dialect`; `postgresql` by default. `auto` is another name of
   * `ksqldb`. It is required if the service has a stream or table of another dialect than PostgreSQL's.
   */
  readonly dialect?: "postgresql" | "ksqldb" | "auto" | undefined;
  /** The memory that all pull and push queries may use together; by default a third of the heap's limit. */
  readonly queryBytesMax?: number;
  /**
   * For tests: returns the time of `now()` and `CURRENT_DATE`, in milliseconds since 1970. After it has moved forward,
   * `wait` resolves when a view has followed. By default it is the real time.
   */
  readonly now?: () => number;
  /** User-defined functions. */
  readonly functions?: readonly SqlFunction[];
}
