/** SHOW TYPES: the own types of the service. */

import type { Dialect } from "../../../common/dialects.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { printPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { TypesEntity } from "../entities.ts";
import { toSchemaInfo } from "./schema-info.ts";

export function showTypes(types: ReadonlyMap<string, SqlType>, dialect: Dialect): TypesEntity {
  const entryOf = ([name, type]: [string, SqlType]) =>
    dialect.hasPostgresqlTypeNames
      ? [defaultSpelling(name), { type: printPostgresqlType(type), fields: null, memberSchema: null }]
      : [name, toSchemaInfo(type)];
  return {
    "@type": "type_list",
    types: Object.fromEntries(Array.from(types, entryOf)),
  };
}
