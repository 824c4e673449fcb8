/**
 * A sorted set with the same structure as Java's `TreeSet`, a red-black tree. As long as the elements do not change,
 * every sorted list has the same order. But the neighbours in a description change after they were added, so the
 * position of the next one depends on the elements that it is compared with.
 */

interface Node<Element> {
  readonly element: Element;
  isRed: boolean;
  left?: Node<Element> | undefined;
  right?: Node<Element> | undefined;
}

export class TreeSet<Element> {
  readonly #compare: (a: Element, b: Element) => number;
  #root: Node<Element> | undefined;

  constructor(compare: (a: Element, b: Element) => number) {
    this.#compare = compare;
  }

  add(element: Element): void {
    const path: Node<Element>[] = [];
    let order = 0;
    for (let node = this.#root; node !== undefined; node = order < 0 ? node.left : node.right) {
      order = this.#compare(element, node.element);
      if (order === 0) return;
      path.push(node);
    }
    const added: Node<Element> = { element, isRed: true };
    const parent = path.at(-1);
    if (parent === undefined) this.#root = added;
    else parent[order < 0 ? "left" : "right"] = added;
    this.#balance(added, path);
    if (this.#root !== undefined) this.#root.isRed = false;
  }

  *[Symbol.iterator](): Generator<Element> {
    yield* inOrder(this.#root);
  }

  /** `path` leads from the root to the parent of `red`. A red node must not have a red parent. */
  #balance(red: Node<Element>, path: Node<Element>[]): void {
    const parent = path.pop();
    const grandparent = path.pop();
    if (parent === undefined || grandparent === undefined || !parent.isRed) return;
    const [side, otherSide] = grandparent.left === parent ? (["left", "right"] as const) : (["right", "left"] as const);
    const uncle = grandparent[otherSide];
    if (uncle?.isRed === true) {
      parent.isRed = false;
      uncle.isRed = false;
      grandparent.isRed = true;
      this.#balance(grandparent, path);
      return;
    }
    // The middle one of the three nodes becomes the parent of the other two.
    const middle = parent[otherSide] === red ? red : parent;
    if (middle === red) {
      parent[otherSide] = red[side];
      red[side] = parent;
    }
    grandparent[side] = middle[otherSide];
    middle[otherSide] = grandparent;
    middle.isRed = false;
    grandparent.isRed = true;
    const above = path.at(-1);
    if (above === undefined) this.#root = middle;
    else above[above.left === grandparent ? "left" : "right"] = middle;
  }
}

function* inOrder<Element>(node: Node<Element> | undefined): Generator<Element> {
  if (node === undefined) return;
  yield* inOrder(node.left);
  yield node.element;
  yield* inOrder(node.right);
}
