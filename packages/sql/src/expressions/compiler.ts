/** What all parts of the compiler share: how names are resolved, and how nested expressions are compiled. */

import type { DataType } from "../parser/data-types.ts";
import type { Expression } from "../parser/expression-tree.ts";
import type { SqlType } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import type { FunctionRegistry } from "./calls/registry.ts";
import type { CompiledExpression } from "./compiled.ts";

export interface CompileContext {
  readonly functions: FunctionRegistry;
  /** Resolves own types from the catalogue. */
  readonly resolveType: (dataType: DataType) => SqlType;
}

/** A lambda parameter. Its value changes with each call. */
export interface Variable {
  readonly name: string;
  readonly type: SqlType;
  value: SqlValue;
}

export interface Compiler {
  readonly context: CompileContext;
  readonly compile: (expression: Expression) => CompiledExpression;
  /** Returns a compiler for the body of a lambda with these parameters. */
  readonly withVariables: (variables: readonly Variable[]) => Compiler;
}
