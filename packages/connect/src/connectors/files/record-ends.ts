/** Finds where lines and rows end. A row of a CSV file may have line breaks within quotes. */

/** Returns the position after a line break at `at`; undefined if the text may go on with the second half of one. */
function afterBreak(text: string, at: number, isWhole: boolean): number | undefined {
  if (text[at] === "\n") return at + 1;
  if (at + 1 === text.length) return isWhole ? at + 1 : undefined;
  return text[at + 1] === "\n" ? at + 2 : at + 1;
}

const lineBreak = /[\r\n]/g;

/** Yields the position after each line break. */
export function* lineEndPositions(text: string): Generator<number> {
  lineBreak.lastIndex = 0;
  for (let found = lineBreak.exec(text); found !== null; found = lineBreak.exec(text)) {
    const end = afterBreak(text, found.index, false);
    if (end === undefined) return;
    yield end;
    lineBreak.lastIndex = end;
  }
}

/**
 * The same for the rows of a CSV file. Only at the start of a cell do quotes enclose it. `isWhole`: the text is the rest
 * of its file, whose last row needs no line break.
 */
export function* csvRowEndPositions(text: string, delimiter: string, isWhole: boolean): Generator<number> {
  let isQuoted = false;
  let isCellStart = true;
  let rowStart = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (isQuoted) {
      if (character !== '"') continue;
      if (text[at + 1] === '"') at++;
      else isQuoted = false;
    } else if (character === "\n" || character === "\r") {
      const end = afterBreak(text, at, isWhole);
      if (end === undefined) return;
      yield end;
      rowStart = end;
      at = end - 1;
      isCellStart = true;
    } else if (character === delimiter) isCellStart = true;
    else if (character === '"' && isCellStart) isQuoted = true;
    else if (character !== " " && character !== "\uFEFF") isCellStart = false;
  }
  if (isWhole && rowStart < text.length) yield text.length;
}

/** Whether a CSV file certainly ends within a quoted cell. Unless `isWhole`, its `tail` may begin within one. */
export function endsInQuotedCell(tail: string, delimiter: string, isWhole: boolean): boolean {
  const separators = `${delimiter}\r\n\uFEFF`;
  let isQuoted = isWhole ? false : undefined;
  for (const { 0: quotes, index } of tail.matchAll(/"+/g)) {
    if (quotes.length % 2 === 0 || (index === 0 && !isWhole)) continue;
    let before = index - 1;
    while (tail[before] === " " && delimiter !== " ") before--;
    const canOpen = separators.includes(tail[before] ?? "");
    const canClose = `${separators} `.includes(tail[index + quotes.length] ?? "");
    if (!canOpen) isQuoted = false;
    else if (isQuoted !== undefined || !canClose) isQuoted = !isQuoted;
  }
  return isQuoted === true;
}
