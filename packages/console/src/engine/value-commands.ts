/** The commands in a log, such as `+2`, `×3` and `−1`, and the value V that results from them. */
/** Maximum length of the user's input; longer input is truncated. */
export const tutorialInputLengthMax = 24;

export interface ArithmeticCommand {
  readonly sign: "+" | "−" | "×";
  readonly number: number;
}

/** Returns undefined for a word that is not a command. */
export function parseArithmeticCommand(text: string): ArithmeticCommand | undefined {
  const [, sign, digits] = /^([+−×*x-])\s?(\d{1,4})$/.exec(text.trim()) ?? [];
  if (sign === undefined) return undefined;
  return { sign: sign === "+" ? "+" : sign === "−" || sign === "-" ? "−" : "×", number: Number(digits) };
}

export function applyArithmeticCommand(value: number, text: string): number {
  const command = parseArithmeticCommand(text);
  if (command === undefined) return value;
  const { sign, number } = command;
  if (sign === "+") return value + number;
  return sign === "−" ? value - number : value * number;
}

export function evaluateArithmeticCommands(texts: readonly string[]): number {
  return texts.reduce(applyArithmeticCommand, 0);
}
