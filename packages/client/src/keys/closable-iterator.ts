/**
 * A generator puts `return` and `throw` off until its next item, which a quiet key may never have. Streams and GraphQL
 * servers call them when their client has left, so each such client would leave a follower behind.
 */

/** The generator must end when the signal aborts. */
export function closableIterator<Item>(
  generate: (closed: AbortSignal) => AsyncGenerator<Item, void>,
): AsyncGenerator<Item, void> {
  const closing = new AbortController();
  const items = generate(closing.signal);
  const [end, fail] = [items.return.bind(items), items.throw.bind(items)];
  items.return = (value) => {
    closing.abort();
    return end(value);
  };
  items.throw = (error) => {
    closing.abort();
    return fail(error);
  };
  return items;
}
