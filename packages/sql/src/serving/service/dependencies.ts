/** The long-lived parts of a server that its statements use. Each authenticated user gets a separate set. */
import type { Kafka } from "@samsa/client";
import type { FileLock, Logger, World } from "@samsa/env";
import type { AuthenticatedUser } from "../../engine/users/user.ts";
import type { RecordProducer } from "../../engine/users/user-producer.ts";
import type { FunctionRegistry } from "../../language/expressions/calls/registry.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import type { QueryMemory } from "../reads/query-memory.ts";
import type { TableWriter } from "../writes/table-writer.ts";
import type { SqlServiceState } from "./service-state.ts";
import type { ConnectRequestSender } from "./statements/connect-api.ts";
import type { ExpiringTables } from "./topics/expiring-tables.ts";

export interface SqlServiceDependencies {
  readonly kafka: Kafka;
  readonly producer: RecordProducer;
  /** The memory budget that all queries of the server share. */
  readonly memory: QueryMemory;
  readonly writer: TableWriter;
  readonly expiringTables: ExpiringTables;
  readonly world: World;
  readonly logger: Logger;
  readonly functions: FunctionRegistry;
  /** The whole catalogue and the running queries, including those that the user may not see. */
  readonly state: SqlServiceState;
  readonly stateLock: FileLock | undefined;
  readonly serviceId: string;
  readonly clusterId: string;
  /** Sends a query to another server of the service. */
  readonly forwardQuery: QueryForwarder | undefined;
  readonly sendToConnect: ConnectRequestSender | undefined;
  /** The dialect of sessions that choose none. */
  readonly defaultDialect?: string | undefined;
  /** Until an awaited import has ended, a live query of a missing table is `unavailable`, so that it keeps its rows. */
  readonly firstImport: { state: "awaited" | "not awaited" };
  /** The authenticated user, whose credentials `kafka` has. Undefined if authentication is off. */
  readonly user?: AuthenticatedUser;
}
