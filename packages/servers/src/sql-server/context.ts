/** The services that all endpoints share. */
import type { CommandStatusEntity, SqlEngine, StatementChangeListener } from "@samsa/sql";
import type { FastifyRequest } from "fastify";
import type { KeptSessions } from "./kept-sessions.ts";
import type { SqlServerLimits } from "./limits.ts";
import type { StreamingResponses } from "./streaming-responses.ts";

export interface SqlServerContext {
  /** The server's own engine, which health checks may use without a login. */
  readonly engine: SqlEngine;
  /** Returns the authenticated user of a request, with the engine to use. */
  readonly callerOf: (request: FastifyRequest) => SqlCallerContext;
  /** Returns the listener that records the statements of a request in the audit trail. */
  readonly auditOf: (request: FastifyRequest) => StatementChangeListener;
  /** Returns the body as it was sent. */
  readonly textOf: (request: FastifyRequest) => string;
  readonly limits: SqlServerLimits;
  readonly responses: StreamingResponses;
}

export interface SqlCallerContext {
  readonly engine: SqlEngine;
  /** The status of recent statements at this server, by command id. */
  readonly outcomes: Map<string, CommandStatusEntity["commandStatus"]>;
  readonly sessions: KeptSessions;
}
