/**
 * Gives a one-off SELECT the relations, functions and types of `pg_catalog` and `information_schema`. They describe the
 * catalogue that the query is planned with, so a user sees only their own part. The user's own names come first.
 */

import { StatementError } from "../../common/statement-error.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { type Catalogue, tryFindSource } from "../catalogue/catalogue.ts";
import { searchPathOf } from "../catalogue/search-path.ts";
import { typeNamed } from "./define-relation.ts";
import { informationSchema } from "./information-schema.ts";
import { functionNameType, isNameKind, objectNamesOf } from "./object-names.ts";
import { emptyRelations, pgCatalog } from "./pg-catalog.ts";
import { type SystemSession, systemFunctions } from "./system-functions.ts";
import { SystemObjects } from "./system-objects.ts";

const systemClasses = [...pgCatalog, ...emptyRelations, ...informationSchema];

export function withSystemCatalog(
  plan: PlanContext,
  catalogue: Catalogue,
  given: Omit<SystemSession, "objects">,
): PlanContext {
  let objects: SystemObjects | undefined;
  const session: SystemSession = {
    ...given,
    // Most queries never need them.
    get objects() {
      objects ??= new SystemObjects(catalogue, systemClasses, given.principal, searchPathOf(given.properties));
      return objects;
    },
  };
  return {
    ...plan,
    findSystemFunction: (name) => systemFunctions.get(name)?.(session),
    findSystemRelation(name, schema) {
      if (schema === undefined && tryFindSource(name, catalogue) !== undefined) return undefined;
      const found = systemClasses.find(
        (each) => each.name === name.name.toLowerCase() && each.schema === (schema ?? "pg_catalog"),
      );
      if (found !== undefined) return { columns: found.attributes, rows: found.rowsOf(session) };
      if (schema === undefined) return undefined;
      throw new StatementError(
        name,
        `Stream or table ${schema}.${name.written} does not exist. Samsa has only a part of ${schema}.`,
        "undefined_table",
      );
    },
    resolveType(type) {
      const name = type.type === "own" && !catalogue.types.has(type.name.name) ? type.name.name : "";
      if (isNameKind(name)) return objectNamesOf(name, session.objects).type;
      if (name === "REGPROC") return functionNameType;
      return ["OID", "NAME", "CHAR"].includes(name) ? typeNamed(name.toLowerCase()) : plan.resolveType(type);
    },
  };
}
