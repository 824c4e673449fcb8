/** Describes the console: the cluster that it shows, and whether it is read-only. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const describeConsole = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  /** Does not query the cluster, which may be down. */
  async handle(context) {
    const { bootstrapServers, isReadOnly, userName = null, loginFile = null } = context;
    const { schemas, connect, tables, registry, sql } = context;
    return {
      bootstrapServers,
      isReadOnly,
      userName,
      loginFile,
      hasSchemas: schemas !== undefined,
      registryAddress: registry?.address ?? null,
      sqlAddress: sql?.address ?? null,
      connectAddress: connect?.address ?? null,
      tablesAddress: tables?.address ?? null,
    };
  },
});
