/** Knex. */
import type { Adapter } from "./adapter.ts";

interface Knex {
  raw(text: string, parameters: string[]): PromiseLike<unknown>;
  queryBuilder(): unknown;
  readonly isTransaction?: boolean;
}

export const knexAdapter: Adapter<Knex> = {
  methods: ["raw", "queryBuilder"],
  placeOf: (knex) => (knex.isTransaction ? "inside" : "outside"),
  run: (knex, text, parameters) => knex.raw(text.replace("$1", "?"), parameters),
};
