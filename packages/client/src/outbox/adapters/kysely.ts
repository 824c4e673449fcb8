/** Kysely. */
import type { Adapter } from "./adapter.ts";

interface Kysely {
  executeQuery(query: { sql: string; parameters: string[]; query: object; queryId: object }): Promise<unknown>;
  readonly isTransaction: boolean;
}

export const kyselyAdapter: Adapter<Kysely> = {
  methods: ["executeQuery"],
  placeOf: (kysely) => (kysely.isTransaction ? "inside" : "outside"),
  run(kysely, sql, parameters) {
    const query = { kind: "RawNode", sqlFragments: [sql], parameters: [] };
    return kysely.executeQuery({ sql, parameters, query, queryId: { queryId: "samsa-outbox" } });
  },
};
