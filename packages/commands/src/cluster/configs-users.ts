/** `samsa configs` for users, clients and IP addresses: quotas and SCRAM credentials. */
import type { Admin, KafkaError } from "@samsa/client";
import { addressQuotaKeys, clientQuotaKeys } from "@samsa/metadata/quotas";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { type DryRunOptions, printDryRun } from "../cluster-command/dry-run.ts";
import { type OutputOptions, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

type Entity = Parameters<Admin["quotas"]["alter"]>[0][number]["entity"];
type Mechanism = Parameters<Admin["users"]["delete"]>[0][number]["mechanism"];

/** The entity types with quotas. They can be combined by repeating `--entity-type`, for example a user and a client. */
export const quotaEntityTypes = ["user", "client", "ip"] as const;

export type QuotaEntityType = (typeof quotaEntityTypes)[number];

export interface QuotaEntity {
  readonly type: QuotaEntityType;
  /** An empty string is the default entity; undefined stands for all entities of the type. */
  readonly name: string | undefined;
}

const fields = { user: "user", client: "clientId", ip: "ip" } as const;
const mechanisms: readonly Mechanism[] = ["SCRAM-SHA-256", "SCRAM-SHA-512"];

const isMechanism = (key: string): key is Mechanism => mechanisms.some((each) => each === key);

interface Row {
  readonly entity: Entity;
  readonly name: string;
  readonly value: number | string;
}

export async function describeQuotaEntity(
  terminal: Terminal,
  { quotas, users }: Pick<Admin, "quotas" | "users">,
  quotaEntities: readonly QuotaEntity[],
  options: OutputOptions,
): Promise<void> {
  const filter = Object.fromEntries(
    quotaEntities.map(({ type, name }) => [fields[type], name === undefined ? true : name === "" ? null : name]),
  );
  const found = await quotas.describe(filter, { isStrict: true });
  const rows: Row[] = found.flatMap(({ entity, values }) =>
    Object.entries(values).map(([name, value]) => ({ entity, name, value })),
  );
  const [only, another] = quotaEntities;
  if (only?.type === "user" && another === undefined && only.name !== "") {
    const described = await users.describe(only.name === undefined ? undefined : [only.name]);
    // Users without SCRAM credentials may still have quotas.
    const found = described.filter(({ error }) => error?.code !== "RESOURCE_NOT_FOUND");
    for (const { name: user, credentials } of successfulOutcomes(terminal, found))
      for (const { mechanism, iterations } of credentials)
        rows.push({ entity: { user }, name: mechanism, value: `iterations=${iterations}` });
  }
  printResult(terminal, options, rows, () =>
    formatTable(rows, { FOR: ({ entity }) => titleOf(entity), KEY: ({ name }) => name, VALUE: ({ value }) => value }),
  );
}

export async function alterQuotaEntity(
  terminal: Terminal,
  { quotas, users }: Pick<Admin, "quotas" | "users">,
  quotaEntities: readonly QuotaEntity[],
  { set, remove }: { readonly set: ReadonlyMap<string, string>; readonly remove: readonly string[] },
  options: DryRunOptions,
): Promise<void> {
  const unnamed = quotaEntities.find(({ name }) => name === undefined);
  if (unnamed !== undefined) throw new StartError(`Missing name of the ${unnamed.type}.`);
  const entity: Entity = Object.fromEntries(
    quotaEntities.map(({ type, name }) => [fields[type], name === "" ? null : name]),
  );
  const passwords = [...set].filter(([key]) => isMechanism(key));
  const logins = remove.filter(isMechanism);
  const rates = [...set].filter(([key]) => !isMechanism(key));
  const taken = remove.filter((key) => !isMechanism(key));
  refuseUnknownQuotas(entity, taken);
  const { user } = entity;
  if (passwords.length + logins.length > 0 && (typeof user !== "string" || quotaEntities.length > 1))
    throw new StartError("SCRAM credentials belong to a single user: use only --entity-type users --entity-name NAME.");
  const name = user ?? "";
  const credentials = passwords.map(([mechanism, value]) => ({
    name,
    mechanism: mechanism as Mechanism,
    ...login(value),
  }));
  const change = {
    entity,
    set: Object.fromEntries(rates.map(([key, value]) => [key, numberOf(key, value)])),
    remove: taken,
  };
  const outcomes: { readonly error?: KafkaError | undefined }[] = [];
  const validateOnly = options.dryRun === true;
  if (!validateOnly) {
    // A request can contain only one change per user.
    for (const credential of credentials) outcomes.push(...(await users.alter([credential])));
    for (const mechanism of logins) outcomes.push(...(await users.delete([{ name, mechanism }])));
  }
  if (rates.length + taken.length > 0) outcomes.push(...(await quotas.alter([change], { validateOnly })));
  printErrors(terminal, outcomes);
  const isDone = outcomes.every(({ error }) => error === undefined);
  if (validateOnly)
    return printDryRun(terminal, options, outcomes, isDone ? plannedConfigChanges(titleOf(entity), set, remove) : []);
  printResult(terminal, options, outcomes, () => (isDone ? `Updated the configuration of ${titleOf(entity)}.\n` : ""));
}

/** Leaves the values out, because some are secrets. */
export function plannedConfigChanges(
  title: string,
  set: ReadonlyMap<string, string>,
  remove: readonly string[],
): string[] {
  return [
    ...[...set.keys()].map((key) => `set ${key} of ${title}`),
    ...remove.map((key) => `reset ${key} of ${title}`),
  ];
}

/** Brokers silently ignore the removal of unknown quotas. */
function refuseUnknownQuotas({ ip }: Entity, keys: readonly string[]): void {
  const known = [...(ip === undefined ? clientQuotaKeys : addressQuotaKeys).keys()];
  const unknown = keys.find((key) => !known.includes(key));
  if (unknown === undefined) return;
  const nearest = findMostSimilarName(unknown, [...known, ...mechanisms]);
  throw new StartError(`Unknown setting ${unknown}${nearest === undefined ? "." : `; did you mean ${nearest}?`}`);
}

/** Parses `iterations=8192,password=secret`. */
function login(text: string): { readonly password: string; readonly iterations?: number } {
  const { iterations, password } =
    /^(?:iterations=(?<iterations>\d+),)?password=(?<password>.+)$/s.exec(text)?.groups ?? {};
  if (password === undefined)
    throw new StartError("Invalid SCRAM credentials: expected SCRAM-SHA-512=[iterations=8192,password=SECRET].");
  return iterations === undefined ? { password } : { password, iterations: Number(iterations) };
}

function numberOf(key: string, text: string): number {
  const value = Number(text);
  if (text.trim() === "" || !Number.isFinite(value)) throw new StartError(`${key}=${text}: expected a number.`);
  return value;
}

function titleOf(entity: Entity): string {
  return quotaEntityTypes
    .filter((type) => entity[fields[type]] !== undefined)
    .map((type) => (entity[fields[type]] === null ? `default for ${type}s` : `${type} ${entity[fields[type]]}`))
    .join(", ");
}
