/** SHOW FUNCTIONS, and DESCRIBE FUNCTION with all overloads. */

import { findClosestName } from "../../../common/parser/nearest-name.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { FunctionList, FunctionSignature } from "../../../language/postgresql/function-list.ts";
import type { FunctionDescription, FunctionNames } from "../entities.ts";

export function showFunctions(functions: FunctionList): FunctionNames {
  const kindOf = (name: string): string => functions.find(name)[0]?.kind.toUpperCase() ?? "";
  return {
    "@type": "function_names",
    functions: functions.names().map((name) => ({ name, type: kindOf(name), category: "" })),
  };
}

export function describeFunction(written: Identifier, functions: FunctionList): FunctionDescription {
  // Function names are case-insensitive, even in quotes.
  const name = written.name.toUpperCase();
  const forms = functions.find(name);
  const [first] = forms;
  if (first === undefined) {
    const nearest = findClosestName(name, functions.names());
    const hint = nearest === undefined ? "SHOW FUNCTIONS lists the existing ones." : `Did you mean ${nearest}?`;
    throw new StatementError(written, `Function ${name} does not exist. ${hint}`);
  }
  return {
    "@type": "describe_function",
    name,
    description: forms.find(({ description }) => description !== "")?.description ?? "",
    type: first.kind.toUpperCase(),
    functions: forms.map(formOf),
  };
}

function formOf({ parameters, result, description }: FunctionSignature): FunctionDescription["functions"][number] {
  return {
    arguments: parameters.map((parameter) => ({
      name: "",
      type: parameter.replace("...", ""),
      isVariadic: parameter.endsWith("..."),
    })),
    returnType: typeof result === "string" ? result : "depends on the arguments",
    description,
  };
}
