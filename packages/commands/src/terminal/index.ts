export { formatAddress, linesWithoutControls } from "./readable.ts";
export { processTerminal, type Terminal } from "./terminal.ts";
