/** Spreadsheets would run a text that looks like a formula. */
export function escapeCsvFormula(text: string): string {
  return /^[=+\-@\t\r]/.test(text) && !/^[+-]?[\d.,\s]*$/.test(text) ? `'${text}` : text;
}

/** Reverses `escapeCsvFormula`. */
export function unescapeCsvFormula(cell: string): string {
  return escapeCsvFormula(cell.slice(1)) === cell ? cell.slice(1) : cell;
}
