/** Prisma from version 8 on. */
import type { Adapter } from "./adapter.ts";

interface Queryable {
  readonly raw: {
    sql(strings: TemplateStringsArray, ...parameters: string[]): { affectedCount(): { build(): object } };
  };
  execute(plan: object): Promise<unknown>;
  prepare(): unknown;
  toSql(): unknown;
}

export const prismaAdapter: Adapter<Queryable> = {
  methods: ["execute", "prepare", "toSql"],
  // A transaction has the members of the client.
  placeOf: () => "unknown",
  run(queryable, text, parameters) {
    const strings = Object.assign(text.split("$1"), { raw: text.split("$1") });
    return queryable.execute(
      queryable.raw
        .sql(strings, ...parameters)
        .affectedCount()
        .build(),
    );
  },
};
