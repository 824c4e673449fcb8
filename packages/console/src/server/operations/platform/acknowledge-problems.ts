/** Ends the problems with one code of a connector, query or table. */

import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { requireTopicPermission } from "../../platform/topic-permissions.ts";
import { visibleTables } from "../../platform/visible-tables.ts";
import { readPlatformHealth } from "./read-health.ts";

export const acknowledgeProblems = defineApiOperation({
  access: "write",
  input: Type.Object({
    kind: Type.Union([Type.Literal("connector"), Type.Literal("query"), Type.Literal("table")]),
    name: Type.String({ minLength: 1 }),
    code: Type.String(),
  }),
  async handle(context, { kind, name, code }): Promise<readonly ErrorDto[]> {
    if (kind === "table") {
      // With a login in its URL the catalog does not know the user.
      const table = (await visibleTables(context))?.find((each) => each.name === name);
      if (table === undefined) throw new KafkaError("BAD_VALUE", `There is no table ${name}.`);
      await requireTopicPermission(context.kafka, table.topic, "WRITE");
    }
    const source = { connector: context.connect, query: context.sql, table: context.tables }[kind]?.problems;
    if (source === undefined) throw new KafkaError("BAD_VALUE", `This console has no server for the ${kind} ${name}.`);
    await source.acknowledge(name, { code });
    readPlatformHealth.forget(context);
    return [];
  },
});
