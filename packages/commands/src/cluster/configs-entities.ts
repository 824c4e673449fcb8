/**
 * Parses the users, clients and IP addresses that `samsa configs` applies to: `user mia`, `--user mia --client shop`,
 * or Kafka's `--entity-type users --entity-name mia`, which may be repeated.
 */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { type QuotaEntity, type QuotaEntityType, quotaEntityTypes } from "./configs-users.ts";

export interface QuotaEntityOptions {
  readonly user?: string;
  readonly userDefaults?: true;
  readonly client?: string;
  readonly clientDefaults?: true;
  readonly ip?: string;
  readonly ipDefaults?: true;
}

export interface ConfigEntities {
  readonly types: readonly string[];
  /** An empty string stands for `--entity-default`. */
  readonly names: readonly string[];
}

/**
 * Returns the values of repeated options: the first name belongs to the first type, whatever is between them. The lists
 * are filled when commander parses the arguments.
 */
export function parseEntityOptions(command: Command): ConfigEntities {
  const types: string[] = [];
  const names: string[] = [];
  command.on("option:entity-type", (type: string) => void types.push(type));
  command.on("option:entity-name", (name: string) => void names.push(name));
  command.on("option:entity-default", () => void names.push(""));
  return { types, names };
}

/** `quotaEntities` is empty if the command applies to another kind of resource. `rest`: the remaining arguments. */
export function parseQuotaEntities(
  options: QuotaEntityOptions,
  { types, names }: ConfigEntities,
  words: readonly string[],
): { readonly quotaEntities: readonly QuotaEntity[]; readonly rest: readonly string[] } {
  const short: readonly QuotaEntity[] = [
    { type: "user", name: options.userDefaults === true ? "" : options.user },
    { type: "client", name: options.clientDefaults === true ? "" : options.client },
    { type: "ip", name: options.ipDefaults === true ? "" : options.ip },
  ];
  const named = short.filter(({ name }) => name !== undefined);
  const byType = types.flatMap((word, index): QuotaEntity[] => {
    const type = quotaEntityType(word);
    return type === undefined ? [] : [{ type, name: names[index] }];
  });
  const [word = "", name, ...rest] = words;
  const type = quotaEntityType(word);
  const isByWords = named.length + types.length === 0 && type !== undefined;
  const quotaEntities = isByWords ? [{ type, name }] : [...byType, ...named];
  if (quotaEntities.length > 0 && byType.length < types.length)
    throw new StartError("Quotas of users, clients and IP addresses cannot be combined with other resources.");
  if (new Set(quotaEntities.map((each) => each.type)).size < quotaEntities.length)
    throw new StartError("Each entity type (user, client, ip) can be given only once.");
  if (quotaEntities.length > 1 && quotaEntities.some((each) => each.type === "ip"))
    throw new StartError("An IP address cannot be combined with users and clients.");
  return { quotaEntities, rest: isByWords ? rest : words };
}

function quotaEntityType(word: string): QuotaEntityType | undefined {
  return quotaEntityTypes.find((type) => type === word || `${type}s` === word);
}
