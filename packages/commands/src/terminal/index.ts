export { escapeControlsKeepingLines, formatAddress } from "./readable.ts";
export { processTerminal, type Terminal } from "./terminal.ts";
