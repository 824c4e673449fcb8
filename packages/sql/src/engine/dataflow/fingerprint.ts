/**
 * Hashes a view's dataflow, so that a server detects a plan that differs from the one that wrote its state. A view is
 * planned again from its text at each start, and its stores have rows by position. So its statement has the fingerprint
 * of the plan that writes them. It hashes the `name` of columns and the `text` of expressions. EXPLAIN shows their
 * `label` and the `text` of nodes, which are no part of it.
 */
import { hash } from "node:crypto";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { Column, IndexOf, Scalar } from "../../language/postgresql/relations/scalar.ts";
import type { DataflowNode, Signature } from "./nodes.ts";
import type { TimeIndex } from "./operators/operator.ts";

export function fingerprintOf({ root, key }: { readonly root: DataflowNode; readonly key: readonly number[] }): string {
  return hash("sha256", JSON.stringify([nodeSignature(root, new Map()), key])).slice(0, 16);
}

/** A further use of a shared node is its number. */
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
