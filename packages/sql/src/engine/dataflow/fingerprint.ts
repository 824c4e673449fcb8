/**
 * Hashes a view's dataflow, so that a server detects a plan that differs from the plan that wrote the view's state. A
 * view is planned again from its text at each start, and its stores hold columns by position, so another plan would
 * misread them. The view's statement therefore stores this fingerprint.
 *
 * The hash covers the `name` of columns and the `text` of expressions. It leaves out what only EXPLAIN shows: their
 * `label`, and the `text` of nodes.
 */
import { hash } from "node:crypto";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { Column, IndexOf, Scalar } from "../../language/postgresql/relations/scalar.ts";
import type { DataflowNode, Signature } from "./nodes.ts";
import type { TimeIndex } from "./operators/operator.ts";

export function fingerprintOf({ root, key }: { readonly root: DataflowNode; readonly key: readonly number[] }): string {
  return hash("sha256", JSON.stringify([nodeSignature(root, new Map()), key])).slice(0, 16);
}

/** A node that was visited before is represented by its number. */
function nodeSignature(node: DataflowNode, numbers: Map<DataflowNode, number>): Signature {
  if (numbers.has(node)) return numbers.get(node);
  numbers.set(node, numbers.size);
  const inputs = node.inputs.map((input) => nodeSignature(input, numbers));
  return [node.type === "operator" ? node.state?.kind : node.type, node.signature, inputs];
}

export function layoutSignature(layout: readonly Column[]): Signature {
  return layout.map(({ name, type }) => [name, formatSqlType(type)]);
}

export function scalarSignature({ text, inputs }: Scalar, indexOf: IndexOf): Signature {
  return [text, inputs.map(indexOf)];
}

export function timeSignature(time: TimeIndex | undefined): Signature {
  return time && [time.index, time.lagMs];
}
