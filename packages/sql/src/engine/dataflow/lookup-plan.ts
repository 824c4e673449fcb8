/**
 * Rewrites the joins of a view that runs in the task of its stored tables into lookup joins. An ordinary join stores
 * the rows of both sides. A lookup join stores nothing: it finds the matches of a changed row in the tables, by their
 * keys or by indexes, which are derived here if none is declared.
 *
 * A join qualifies only if the rows of both sides can be looked up by its key. Such a side is a table, an operator on
 * single rows above such a side, or another lookup join. Each largest subtree of this kind becomes a `LookupInputNode`.
 */

import { hash } from "node:crypto";
import { defaultSpelling } from "../../common/parser/names.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { type DataSource, indexesOf, sortedKeyOf, type ViewIndex } from "../../language/sources/source.ts";
import { ascending, type SortIndex } from "../../storage/stores/sort-keys.ts";
import type { Lookup, LookupJoinNode, LookupNode, TableLookup, TableUse } from "./lookup-nodes.ts";
import type { DataflowNode, LookupInputNode, OperatorNode, RepartitionNode, ScanNode } from "./nodes.ts";

type Rewritten = { readonly node: LookupNode } | { readonly flowNode: DataflowNode };

/** Derived indexes have ids from here on. The id of a declared index is the number of its statement. */
const firstDerivedId = 2 ** 46;

export function withLookups(root: RepartitionNode): RepartitionNode {
  const stateful = new Map<DataflowNode, Rewritten>();
  const flowNodeOf = (each: Rewritten, above: DataflowNode): DataflowNode =>
    "flowNode" in each ? each.flowNode : lookupInputOf(each.node, above);

  function rewrite(flowNode: DataflowNode): Rewritten {
    const known = stateful.get(flowNode);
    if (known !== undefined) return known;
    if (flowNode.type === "operator" && flowNode.state?.kind === "table")
      return { node: { type: "table", scan: flowNode.inputs[0]?.inputs[0] as ScanNode } };
    const inputs = flowNode.inputs.map(rewrite);
    const nodes = inputs.flatMap((input) => ("node" in input ? input.node : []));
    const node = nodes.length === inputs.length ? nodeOf(flowNode, nodes) : undefined;
    if (node !== undefined) return { node };
    const copy = { flowNode: { ...flowNode, inputs: inputs.map((input) => flowNodeOf(input, flowNode)) } };
    if (flowNode.type === "operator" && flowNode.state !== undefined) stateful.set(flowNode, copy);
    return copy;
  }

  return { ...root, inputs: root.inputs.map((input) => flowNodeOf(rewrite(input), root)) };
}

/** Returns the table lookups that the joins below `node` make. The lookups of lower joins come first. */
export function tableLookupsOf(node: LookupNode): TableLookup[] {
  if (node.type !== "join") return node.type === "table" ? [] : tableLookupsOf(node.input);
  return [...node.inputs.flatMap(tableLookupsOf), ...node.lookups.map(tableLookupIn)];
}

const tableLookupIn = (lookup: Lookup): TableLookup => (lookup.type === "table" ? lookup : tableLookupIn(lookup.input));

/** Returns the tables below `node`, from left to right. */
export function tableUsesOf(node: LookupNode): TableUse[] {
  if (node.type === "table") return [node];
  return node.type === "row" ? tableUsesOf(node.input) : node.inputs.flatMap(tableUsesOf);
}

/** Returns the largest subtree of `node` whose leftmost table is `use`, which must be below `node`. */
export function subtreeOf(node: LookupNode, use: TableUse): LookupNode {
  if (node.type === "table" || tableUsesOf(node)[0] === use) return node;
  if (node.type === "row") return subtreeOf(node.input, use);
  return subtreeOf(node.inputs[tableUsesOf(node.inputs[0]).includes(use) ? 0 : 1], use);
}

/** Whether an expression can fail on the way from the leftmost table up to `node`. */
export function canFailAboveLeftmost(node: LookupNode): boolean {
  if (node.type === "table") return false;
  return node.flowNode.canFail === true || canFailAboveLeftmost(node.type === "row" ? node.input : node.inputs[0]);
}

export function columnNamesOf({ source, columns }: ScanNode): string[] {
  const layout = relationOfSource(source, source.name).columns;
  return columns.map((at) => layout[at]?.name ?? "");
}

function nodeOf(flowNode: DataflowNode, [left, right]: readonly LookupNode[]): LookupNode | undefined {
  if (left === undefined || flowNode.type !== "operator") return undefined;
  if (flowNode.origins !== undefined) return { type: "row", flowNode, input: left };
  return flowNode.join && right && joinOf(flowNode, flowNode.join, left, right);
}

function joinOf(
  flowNode: OperatorNode,
  join: LookupJoinNode["join"],
  left: LookupNode,
  right: LookupNode,
): LookupJoinNode | undefined {
  const { kind, sides } = join;
  // Only a stored side is sorted for an inequality.
  if (kind === "full" || sides.some(({ keys, sortedBy }) => keys.length === 0 || sortedBy !== undefined))
    return undefined;
  // A row without a match depends on all changes of its key, which fit into memory only for a single table.
  if (kind !== "inner" && tableUsesOf(right).length > 1) return undefined;
  const [one, other] = [lookupOf(left, sides[0].keys), lookupOf(right, sides[1].keys)];
  return one && other && { type: "join", flowNode, join, inputs: [left, right], lookups: [one, other] };
}

/** Returns undefined if the node's rows cannot be found by the columns in `key`. */
function lookupOf(node: LookupNode, key: readonly number[]): Lookup | undefined {
  if (node.type === "table") return tableLookupOf(node, key);
  if (node.type === "row") {
    const below = key.map((at) => node.flowNode.origins?.[at] ?? -1);
    const input = below.includes(-1) ? undefined : lookupOf(node.input, below);
    return input && { type: "row", node, input };
  }
  const { width } = node.join.sides[0];
  const side = key.every((at) => at < width) ? 0 : 1;
  if (side === 1 && (node.join.kind !== "inner" || key.some((at) => at < width))) return undefined;
  const input = lookupOf(
    node.inputs[side],
    key.map((at) => at - side * width),
  );
  return input && { type: "join", node, side, input };
}

function tableLookupOf(use: TableUse, key: readonly number[]): TableLookup | undefined {
  const { source } = use.scan;
  const all = columnNamesOf(use.scan);
  const names = key.map((at) => all[at] as string);
  const distinct = source.columns.map(({ name }) => name).filter((name) => names.includes(name));
  if (!names.every((name) => distinct.includes(name))) return undefined;
  const primary = sortedKeyOf(source).slice(0, distinct.length);
  const index = primary.every((name) => names.includes(name)) ? undefined : indexOn(source, distinct);
  const columns = index?.columns ?? primary.map((name) => ({ name, ...ascending }));
  const order = columns.map((each): SortIndex => ({ ...each, index: names.indexOf(each.name) }));
  const checks = key.flatMap((column, at) => (order.some(({ index }) => index === at) ? [] : [[at, column] as const]));
  const isUnique = index === undefined && primary.length === sortedKeyOf(source).length;
  return { type: "table", use, index, order, checks, isUnique };
}

/** All views derive the same index from the same columns. */
function indexOn(source: DataSource, names: readonly string[]): ViewIndex {
  const declared = indexesOf(source).find(
    ({ columns, search }) =>
      !search &&
      columns.length === names.length &&
      names.every((name) => columns.some((own) => own.name === name && !own.collation?.isLoose)),
  );
  const id = firstDerivedId + hash("sha256", JSON.stringify(names), "buffer").readUIntBE(0, 5);
  return declared ?? { id, name: "", columns: names.map((name) => ({ name, ...ascending })) };
}

/** The `inputs` of the returned node never run. They exist for EXPLAIN and the fingerprint. */
function lookupInputOf(root: LookupNode, above: DataflowNode): LookupInputNode {
  const lookups = tableLookupsOf(root);
  const describe = (node: LookupNode): DataflowNode => {
    if (node.type === "row") return { ...node.flowNode, inputs: [describe(node.input)] };
    if (node.type === "join") {
      const { state: _, ...flowNode } = node.flowNode;
      return { ...flowNode, text: `LOOKUP ${flowNode.text}`, inputs: node.inputs.map(describe) };
    }
    const { scan } = node;
    const own = lookups.filter(({ use }) => use === node);
    const paths = [...new Set(own.map(pathInWords))].join(" and ");
    return {
      ...scan,
      text: scan.text.replace("READ", "STORED TABLE") + (paths && ` by ${paths}`),
      signature: [scan.signature, scan.source.stored?.id, own.map(({ index }) => index?.id)],
    };
  };
  return {
    type: "lookup",
    text: "",
    inputs: [describe(root)],
    root,
    loadsByKey: isStoredByFirstKey(root, above) && findsSingleRows(root),
  };
}

/**
 * Whether the operator above stores its rows by the key of the leftmost table. A first load in the order of that key
 * then writes each row once, at the end of the store, which saves more than ordered lookups do.
 */
function isStoredByFirstKey(root: LookupNode, above: DataflowNode): boolean {
  const [first] = (above.type === "operator" && above.storedBy) || [];
  const lookup = first === undefined ? undefined : lookupOf(root, [first]);
  const { use, index } = (lookup && tableLookupIn(lookup)) ?? {};
  return use === tableUsesOf(root)[0] && index === undefined;
}

/**
 * Whether the first join finds at most one right row for each left row. Otherwise each chunk of a load that is not in
 * the order of that join could read its whole right side.
 */
function findsSingleRows(node: LookupNode): boolean {
  if (node.type !== "join") return node.type === "table" || findsSingleRows(node.input);
  if (tableUsesOf(node.inputs[0]).length > 1) return findsSingleRows(node.inputs[0]);
  return tableUsesOf(node.inputs[1]).length === 1 && tableLookupIn(node.lookups[1]).isUnique;
}

function pathInWords({ index }: TableLookup): string {
  if (index === undefined) return "its key";
  if (index.name !== "") return `the index ${defaultSpelling(index.name)}`;
  return `an index on (${index.columns.map(({ name }) => defaultSpelling(name)).join(", ")})`;
}
