/** `samsa tokens`: kafka-delegation-tokens.sh with its options. A token's id is accepted in place of its HMAC. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { parsePrincipal } from "./acl-options.ts";

interface TokensOptions extends ClusterOptions {
  readonly ownerPrincipal?: readonly string[];
  readonly renewerPrincipal?: readonly string[];
  readonly maxLifeTimePeriod?: number;
  readonly renewTimePeriod?: number;
  readonly expiryTimePeriod?: number;
  readonly hmac?: string;
}

type Tokens = Admin["tokens"];
type Token = Awaited<ReturnType<Tokens["create"]>>;

const actions = ["describe", "create", "renew", "expire"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  command
    .option(
      "--owner, --owner-principal <user>",
      "create: the user that the token authenticates as; describe: only this user's tokens",
      collectRepeatedOption,
    )
    .option(
      "--renewer, --renewer-principal <user>",
      "create: a user who may renew the token besides its owner, such as User:shop",
      collectRepeatedOption,
    )
    .option("--max-life-time-period <ms>", "create: the maximum lifetime, including renewals", parseWholeNumber)
    .option("--renew-time-period <ms>", "renew: how long the token is valid from now on", parseWholeNumber)
    .option(
      "--expiry-time-period <ms>",
      "expire: the time until it expires; by default it expires at once",
      parseWholeNumber,
    )
    .option("--hmac <secret>", "renew, expire: the HMAC of the token instead of its id");
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: TokensOptions) => {
    const { action = "describe", names } = parseAction(command, actions, words);
    await withAdmin(options, async ({ tokens }) => {
      if (action === "create") return create(terminal, tokens, options);
      if (action === "describe") return describe(terminal, tokens, options);
      const hmac = options.hmac ?? (await secretOf(tokens, requireArgument(names[0], `samsa tokens ${action} ID`)));
      const ended =
        action === "renew"
          ? await tokens.renew(hmac, period("periodMs", options.renewTimePeriod))
          : await tokens.expire(hmac, period("afterMs", options.expiryTimePeriod));
      printResult(
        terminal,
        options,
        { expiryTimestamp: ended },
        () => `The token expires at ${formatTimestamp(ended)}.\n`,
      );
    });
  });
}

async function create(terminal: Terminal, tokens: Tokens, options: TokensOptions): Promise<void> {
  const [owner, ...more] = options.ownerPrincipal?.map(parsePrincipal) ?? [];
  if (more.length > 0) throw new StartError("A token can have only one owner: specify --owner once.");
  const token = await tokens.create({
    ...(owner === undefined ? {} : { owner }),
    renewers: options.renewerPrincipal?.map(parsePrincipal) ?? [],
    ...period("lifetimeMs", options.maxLifeTimePeriod),
  });
  printResult(terminal, options, token, () => `${tokenTable([token])}\n${loginBy(token)}`);
}

async function describe(terminal: Terminal, tokens: Tokens, options: TokensOptions): Promise<void> {
  const owners = options.ownerPrincipal?.map(parsePrincipal);
  const found = await tokens.describe(owners === undefined ? {} : { owners });
  printResult(terminal, options, found, () => tokenTable(found));
}

async function secretOf(tokens: Tokens, id: string): Promise<string> {
  const token = (await tokens.describe()).find((each) => each.id === id);
  if (token === undefined)
    throw new StartError(`Token ${id} does not exist or is not visible to you; samsa tokens lists those that are.`);
  return token.hmac;
}

/** Kafka's tool uses -1 for a missing value. */
function period<Name extends string>(name: Name, ms: number | undefined): { readonly [Key in Name]?: number } {
  return (ms === undefined || ms < 0 ? {} : { [name]: ms }) as { readonly [Key in Name]?: number };
}

function tokenTable(tokens: readonly Token[]): string {
  return formatTable(tokens, {
    ID: ({ id }) => id,
    OWNER: ({ owner }) => owner,
    REQUESTER: ({ requester }) => requester,
    RENEWERS: ({ renewers }) => renewers.join(",") || "-",
    EXPIRES: ({ expiryTimestamp }) => formatTimestamp(expiryTimestamp),
    "RENEWABLE UNTIL": ({ maxTimestamp }) => formatTimestamp(maxTimestamp),
    HMAC: ({ hmac }) => hmac,
  });
}

function loginBy({ id, hmac }: Token): string {
  const module = "org.apache.kafka.common.security.scram.ScramLoginModule";
  return `Client configuration for this token:\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${module} required username="${id}" password="${hmac}" tokenauth="true";\n`;
}
