/** An engine for tests of requests: it parses and plans everything, and executes nothing. */
import type { Engine, Inserter, QueryResult, Session } from "../service/engine.ts";
import { inserterOf } from "../service/inserter.ts";
import type { ServiceState } from "../service/service-state.ts";
import { withVariables } from "../service/variables.ts";
import { fuzzCatalogue, planStatements } from "./damaged-statements.ts";

export class PlanningEngine implements Engine {
  readonly serviceId = "default_";
  readonly clusterId = "none";

  async execute(text: string, { variables }: Session): Promise<readonly never[]> {
    planStatements(withVariables(text, variables));
    return [];
  }

  async query(text: string, { variables }: Session): Promise<QueryResult> {
    planStatements(withVariables(text, variables));
    return { type: "rows", queryId: "query", kind: "pull", columns: [], isTable: false, rows: noRows() };
  }

  closeQuery(): boolean {
    return false;
  }

  async inserter(target: string): Promise<Inserter> {
    const state = { catalogue: fuzzCatalogue } as ServiceState;
    return inserterOf(target, { log: () => {}, state, producer: { send: async () => {} } });
  }

  async caughtUp(): Promise<void> {}

  async [Symbol.asyncDispose](): Promise<void> {}
}

async function* noRows(): AsyncGenerator<never> {}
