/** The state that read-only statements use. */
import type { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import type { ApplyOptions } from "../../catalogue/apply-statement.ts";
import type { Catalogue } from "../../catalogue/catalogue.ts";
import type { FunctionRegistry } from "../../expressions/calls/registry.ts";
import type { RunningQuery } from "../../queries/running/running-query.ts";
import type { SendToConnect } from "../connect-api.ts";
import type { Session } from "../engine.ts";
import type { TransientQueries } from "../transient-queries.ts";

export interface IntrospectionContext {
  readonly kafka: Kafka;
  readonly world: Pick<World, "clock">;
  readonly state: {
    readonly catalogue: Catalogue;
    /** The persistent queries, with their state on this server. */
    readonly queries: ReadonlyMap<string, QueryStatus>;
    /** For statements that are only planned. */
    applyOptions(properties: ReadonlyMap<string, string>): ApplyOptions;
  };
  readonly shown: Pick<TransientQueries, "push">;
  readonly functions: FunctionRegistry;
  readonly session: Session;
  /** Undefined without a Connect worker. */
  readonly sendToConnect?: SendToConnect | undefined;
}

export type QueryStatus = Pick<RunningQuery, "state" | "failure" | "tasks" | "problems">;
