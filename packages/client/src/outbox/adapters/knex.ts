/** Knex. */
import type { Adapter } from "./adapter.ts";

interface Knex {
  raw(text: string, parameters: string[]): PromiseLike<unknown>;
  queryBuilder(): unknown;
  readonly isTransaction?: boolean;
}

export const knexAdapter: Adapter<Knex> = {
  methods: ["raw", "queryBuilder"],
  isInTransaction: (knex) => knex.isTransaction === true,
  run: (knex, text, parameters) => knex.raw(text.replace("$1", "?"), parameters),
};
