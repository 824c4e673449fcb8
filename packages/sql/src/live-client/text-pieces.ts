/** Splits a large response into pieces, so that a connection copies only what it is sending of the shared rows. */

export const pieceLengthMax: number = 64 * 1024;

/** Yields the joined texts in pieces. None splits a surrogate pair, because each is encoded alone. */
export function* inPieces(texts: Iterable<string>): Generator<string, void, undefined> {
  let piece = "";
  for (let text of texts) {
    while (piece.length + text.length > pieceLengthMax) {
      const room = pieceLengthMax - piece.length;
      const end = (text.codePointAt(room - 1) ?? 0) > 0xffff ? room - 1 : room;
      yield piece + text.slice(0, end);
      [piece, text] = ["", text.slice(end)];
    }
    piece += text;
  }
  if (piece !== "") yield piece;
}

/** Yields the JSON of an object: the members of `head`, which is not empty, and the list `rows`. */
export function* withRows(head: string, rows: readonly string[]): Generator<string, void, undefined> {
  yield `${head.slice(0, -1)},"rows":[`;
  for (const [at, row] of rows.entries()) {
    if (at > 0) yield ",";
    yield row;
  }
  yield "]}";
}
