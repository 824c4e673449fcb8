/** The options about the log that all servers of the command line have. */
import { type Command, Option } from "commander";
import { type LogFormat, type LogLevel, logFormats, logLevels } from "./log-lines.ts";

export interface LogCommandOptions {
  readonly logFormat: LogFormat;
  readonly logLevel: LogLevel;
}

export function addLogOptions(command: Command): void {
  command
    .addOption(
      new Option("--log-format <format>", "the log format: pretty for humans, json for machines")
        .choices(logFormats)
        .default("pretty"),
    )
    .addOption(new Option("--log-level <level>", "the minimum log level").choices(logLevels).default("info"));
}
