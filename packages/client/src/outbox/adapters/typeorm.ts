/** TypeORM. */
import type { Adapter } from "./adapter.ts";

interface EntityManager {
  query(text: string, parameters: string[]): Promise<unknown>;
  /** The manager of a data source has none. */
  readonly queryRunner?: { readonly isTransactionActive: boolean };
  getRepository(): unknown;
}

export const typeOrmAdapter: Adapter<EntityManager> = {
  methods: ["query", "getRepository"],
  placeOf({ queryRunner }) {
    if (queryRunner === undefined) return "outside";
    return queryRunner.isTransactionActive ? "inside" : "unknown";
  },
  run: (manager, text, parameters) => manager.query(text, parameters),
};
