/** SHOW TYPES: the own types of the service. */
import type { SqlType } from "../../values/sql-type.ts";
import type { TypesEntity } from "../entities.ts";
import { toSchemaInfo } from "./schema-info.ts";

export function showTypes(types: ReadonlyMap<string, SqlType>): TypesEntity {
  return {
    "@type": "type_list",
    types: Object.fromEntries(Array.from(types, ([name, type]) => [name, toSchemaInfo(type)])),
  };
}
