/** Describes the console: the cluster that it shows, and whether it is read-only. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const describeConsole = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  /** Does not query the cluster, which may be down. */
  async handle(context) {
    const { bootstrapServers, isReadOnly, userName = null, loginFile = null } = context;
    const { schemas, connect, tables, registry, sql, administrators, commandPrefix = "samsa" } = context;
    return {
      bootstrapServers,
      isReadOnly,
      userName,
      loginFile,
      commandPrefix,
      isOfNode: context.inside !== undefined,
      isSuperUser: administrators?.superUsers.includes(`User:${userName}`) === true,
      certificateLogin: administrators?.certificateLogin ?? null,
      hasSchemas: schemas !== undefined,
      registryAddress: registry?.address ?? null,
      sqlAddress: sql?.address ?? null,
      connectAddress: connect?.address ?? null,
      tablesAddress: tables?.address ?? null,
    };
  },
});
