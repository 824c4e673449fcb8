/** Finds two commands in a log whose order affects the result. */
import { evaluateArithmeticCommands, parseArithmeticCommand } from "../value-commands.ts";

export interface SwappedArithmeticCommands {
  readonly words: readonly string[];
  /** The indexes of the swapped commands. */
  readonly indexes: readonly [number, number];
}

/** Prefers the last two. Returns undefined if no swap changes the result. */
export function swapNonCommutingCommands(words: readonly string[]): SwappedArithmeticCommands | undefined {
  const indexes = words.flatMap((word, index) => (parseArithmeticCommand(word) === undefined ? [] : [index]));
  for (let at = indexes.length - 1; at > 0; at--) {
    const [first = 0, second = 0] = [indexes[at - 1], indexes[at]];
    const swapped = words.with(first, words[second] ?? "").with(second, words[first] ?? "");
    if (evaluateArithmeticCommands(swapped) !== evaluateArithmeticCommands(words))
      return { words: swapped, indexes: [first, second] };
  }
  return undefined;
}
