/** Spreadsheets would run a text that looks like a formula. */
export function safeCell(text: string): string {
  return /^[=+\-@\t\r]/.test(text) && !/^[+-]?[\d.,\s]*$/.test(text) ? `'${text}` : text;
}

/** Reverses `safeCell`. */
export function originalCell(cell: string): string {
  return safeCell(cell.slice(1)) === cell ? cell.slice(1) : cell;
}
