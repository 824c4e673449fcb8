/** Warns of lines that `samsa produce` sends as they are, although their author may have meant something else. */
import { findShapeDifference } from "@samsa/values/json-shape";
import type { Terminal } from "../terminal/terminal.ts";

type LineWarner = (line: Buffer, number: number, value: Buffer | null | undefined) => void;

/** Test records are few, and a bulk load should not be parsed. */
const comparedLinesMax = 100;

/** Returns a function for each line that is sent. Each warning is printed once. */
export function createLineWarner(terminal: Terminal, newestValues: readonly string[]): LineWarner {
  let warnsOfBlankLine = false;
  let warnsOfShape = true;
  return (line, number, value) => {
    const isCompared = warnsOfShape && number <= comparedLinesMax && Buffer.isBuffer(value) && value.length > 0;
    const difference = isCompared ? findShapeDifference(newestValues, value.toString()) : undefined;
    if (difference !== undefined) {
      warnsOfShape = false;
      terminal.writeMessage(`Warning: consumers may fail on line ${number}. ${difference}`);
    }
    if (number === 1) {
      warnsOfBlankLine = line.toString("latin1", 0, 1) === "{";
      if (line.includes("\r"))
        terminal.writeMessage(
          "Warning: the first record contains carriage returns, because only a line feed ends a line. If they are line ends, convert them with tr '\\r' '\\n'.",
        );
    } else if (warnsOfBlankLine && line.length === 0) {
      warnsOfBlankLine = false;
      terminal.writeMessage(
        `Warning: line ${number} is blank, and is sent as an empty record, which consumers of JSON cannot read.`,
      );
    }
  };
}
