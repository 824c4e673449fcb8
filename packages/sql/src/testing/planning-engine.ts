/** An engine for tests of requests: it parses and plans everything, and executes nothing. */
import type { QueryResult, RowInserter, Session, SqlEngine } from "../serving/service/engine.ts";
import type { SqlServiceState } from "../serving/service/service-state.ts";
import { createRowInserter } from "../serving/service/statements/inserter.ts";
import { substituteVariables } from "../serving/service/variables.ts";
import { fuzzCatalogue, planStatements } from "./fuzzed-statements.ts";

export class PlanOnlyTestEngine implements SqlEngine {
  readonly serviceId = "default_";
  readonly clusterId = "none";

  async execute(text: string, { variables }: Session): Promise<readonly never[]> {
    planStatements(substituteVariables(text, variables));
    return [];
  }

  async query(text: string, { variables }: Session): Promise<QueryResult> {
    planStatements(substituteVariables(text, variables));
    return { type: "rows", queryId: "query", kind: "pull", columns: [], isTable: false, rows: noRows() };
  }

  closeQuery(): boolean {
    return false;
  }

  async inserter(target: string): Promise<RowInserter> {
    const state = { catalogue: fuzzCatalogue } as SqlServiceState;
    return createRowInserter(target, { log: () => {}, state, producer: { send: async () => {} } });
  }

  async caughtUp(): Promise<void> {}

  async [Symbol.asyncDispose](): Promise<void> {}
}

async function* noRows(): AsyncGenerator<never> {}
