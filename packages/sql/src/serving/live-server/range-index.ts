/**
 * An interval tree of the key ranges that live queries have read, which finds the readers of changed keys. It is a
 * treap by the first keys of the ranges, in which each node knows the highest end below it.
 */
import assert from "node:assert";
import type { KeyRange } from "../../storage/stores/key-ranges.ts";
import { lowerBound } from "../../storage/stores/lsm/layer.ts";

export interface RangeNode<Reader> {
  readonly first: string;
  readonly end: string;
  readonly reader: Reader;
  /** A parent has a higher priority than its children. No two nodes have the same priority. */
  readonly priority: number;
  endMax: string;
  left: RangeNode<Reader> | undefined;
  right: RangeNode<Reader> | undefined;
}

type Tree<Reader> = RangeNode<Reader> | undefined;

export class RangeIndex<Reader> {
  #root: Tree<Reader>;
  #count = 0;

  /** Replaces a reader's `nodes` with nodes for `ranges`. Both lists ascend, and unchanged ranges keep their nodes. */
  replace(reader: Reader, nodes: readonly RangeNode<Reader>[], ranges: readonly KeyRange[]): RangeNode<Reader>[] {
    let at = 0;
    const kept = ranges.map(([first, end]) => {
      for (let node = nodes[at]; node !== undefined && node.first <= first; node = nodes[at]) {
        at++;
        if (node.first === first && node.end === end) return node;
        this.#root = without(this.#root, node);
      }
      return this.#add(reader, first, end);
    });
    for (const node of nodes.slice(at)) this.#root = without(this.#root, node);
    return kept;
  }

  /** `keys` ascend. A reader is visited once for each of its ranges that contains a key. */
  visit(keys: readonly string[], onReader: (reader: Reader) => void): void {
    // The keys before `from` are below all ranges of the subtree.
    const search = (node: Tree<Reader>, from: number): void => {
      if (node === undefined || from === keys.length || (keys[from] as string) >= node.endMax) return;
      search(node.left, from);
      const at = lowerBound(keys, node.first, from);
      if (at < keys.length && (keys[at] as string) < node.end) onReader(node.reader);
      search(node.right, at);
    };
    search(this.#root, 0);
  }

  #add(reader: Reader, first: string, end: string): RangeNode<Reader> {
    const priority = scramble(++this.#count);
    const node = { first, end, reader, priority, endMax: end, left: undefined, right: undefined };
    this.#root = withNode(this.#root, node);
    return node;
  }
}

/** A permutation of 32 bits. */
function scramble(count: number): number {
  const once = Math.imul(count ^ (count >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}

function sideOf<Reader>(node: RangeNode<Reader>, parent: RangeNode<Reader>): "left" | "right" {
  return node.first < parent.first || (node.first === parent.first && orderOf(node) < orderOf(parent))
    ? "left"
    : "right";
}

/** Breaks ties between equal first keys. Ordered by priority itself, the nodes of a popular range would form a list. */
const orderOf = ({ priority }: RangeNode<unknown>): number => scramble(priority);

function updated<Reader>(node: RangeNode<Reader>): RangeNode<Reader> {
  const { end, left, right } = node;
  node.endMax = left !== undefined && left.endMax > end ? left.endMax : end;
  if (right !== undefined && right.endMax > node.endMax) node.endMax = right.endMax;
  return node;
}

function withNode<Reader>(tree: Tree<Reader>, node: RangeNode<Reader>): RangeNode<Reader> {
  if (tree === undefined) return node;
  const side = sideOf(node, tree);
  const child = withNode(tree[side], node);
  tree[side] = child;
  if (child.priority < tree.priority) return updated(tree);
  const other = side === "left" ? "right" : "left";
  tree[side] = child[other];
  child[other] = updated(tree);
  return updated(child);
}

function without<Reader>(tree: Tree<Reader>, node: RangeNode<Reader>): Tree<Reader> {
  assert(tree !== undefined, "a reader's range must be in the index");
  if (tree === node) return joined(node.left, node.right);
  const side = sideOf(node, tree);
  tree[side] = without(tree[side], node);
  return updated(tree);
}

function joined<Reader>(left: Tree<Reader>, right: Tree<Reader>): Tree<Reader> {
  if (left === undefined || right === undefined) return left ?? right;
  if (left.priority > right.priority) left.right = joined(left.right, right);
  else right.left = joined(left, right.left);
  return updated(left.priority > right.priority ? left : right);
}
