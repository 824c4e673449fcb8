/** SHOW VARIABLES: the variables that DEFINE has set in the session. */
import type { VariablesEntity } from "../entities.ts";

export function showVariables(variables: ReadonlyMap<string, string>): VariablesEntity {
  return { "@type": "variables", variables: Array.from(variables, ([name, value]) => ({ name, value })) };
}
