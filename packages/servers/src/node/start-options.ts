/** The options of `samsa start` for its servers. */
import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import { type Command, InvalidArgumentError } from "commander";
import type { ServerStartOption } from "../definition/define-server.ts";
import { serverDefinitions } from "../server-table.ts";
import { allServersKeyword } from "./server-plan.ts";

export interface RequestedServers {
  /** Names of servers, or `all`. */
  readonly names: readonly string[];
  /** As `key=value`. */
  readonly overrides: readonly string[];
}

export function addServerStartOptions(start: Command): void {
  start.option(`--${allServersKeyword}`, "also start all servers, and print their addresses when they are ready");
  for (const { name, flag, defaultPort, secondPort: second } of serverDefinitions) {
    const more = second === undefined ? "" : `, and with ${second.protocol} on port ${second.defaultPort}`;
    if (flag !== undefined) start.option(`--${name}`, `${flag}, on port ${defaultPort}${more}`);
    if (second !== undefined)
      start.option(
        `--${second.name}`,
        `like --${name}, and keep port ${second.defaultPort} if the other port is changed`,
      );
  }
  for (const option of serverDefinitions.flatMap(({ options = [] }) => options)) {
    const description = `${option.description}${option.isList ? "; may be repeated" : ""}`;
    start.option(option.flags, description, (text, previous?: string) => parsed(option, text, previous));
  }
}

/** `options`: as commander has parsed them. */
export function parseRequestedServers(options: object): RequestedServers {
  const values = new Map(Object.entries(options));
  const names = values.get(allServersKeyword) === true ? [allServersKeyword] : [];
  const overrides: string[] = [];
  for (const { name, secondPort, options: own = [] } of serverDefinitions) {
    const given = own.filter((option) => values.has(attributeOf(option)));
    overrides.push(...given.map((option) => `${option.key}=${values.get(attributeOf(option))}`));
    if (secondPort !== undefined && values.get(secondPort.name) === true) names.push(name, secondPort.name);
    else if (values.get(name) === true || given.length > 0) names.push(name);
  }
  return { names, overrides };
}

/** Returns the flags that request the same servers from another `samsa start`, if it gets the overrides, too. */
export function formatServerFlags({ names }: RequestedServers): readonly string[] {
  const hasFlag = (name: string) =>
    serverDefinitions.some(
      (server) => (server.name === name && server.flag !== undefined) || server.secondPort?.name === name,
    );
  return names.filter((name) => name === allServersKeyword || hasFlag(name)).map((name) => `--${name}`);
}

function attributeOf({ flags }: ServerStartOption): string {
  return flags.replace(/^--| .*$/g, "").replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function parsed({ isPath, isList, key }: ServerStartOption, text: string, previous: string | undefined): string {
  const value = isPath && !/^\w+:\/\//.test(text) ? resolveFromCallerDirectory(text) : text;
  if (!isList) return value;
  if (isPath && value.includes(","))
    throw new InvalidArgumentError(`Expected a path without a comma, because ${key} is a comma-separated list.`);
  return previous === undefined ? value : `${previous},${value}`;
}
