/** `samsa tokens`: kafka-delegation-tokens.sh with its options. A token's id is accepted in place of its HMAC. */
import type { Admin } from "@samsa/client";
import type { Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { parsePrincipal } from "./acl-options.ts";

interface TokensOptions extends ClusterOptions, DryRunOptions {
  readonly ownerPrincipal?: readonly string[];
  readonly renewerPrincipal?: readonly string[];
  readonly maxLifeTimePeriod?: number;
  readonly renewTimePeriod?: number;
  readonly expiryTimePeriod?: number;
  readonly hmac?: string;
}

type Tokens = Admin["tokens"];
type Token = Awaited<ReturnType<Tokens["create"]>>;

export function defineCommand(command: Command, terminal: Terminal): void {
  const owner = (description: string): Option =>
    option("--owner, --owner-principal <user>", description, collectRepeatedOption);
  const listing = {
    options: [owner("only this user's tokens")],
    run: (_: unknown, options: TokensOptions) =>
      withAdmin(options, ({ tokens }) => describe(terminal, tokens, options)),
  };
  const hmac = option("--hmac <secret>", "the HMAC of the token instead of its id");
  const change = {
    arguments: { "[id]": "the id of the token" },
    changes: true,
    tolerates: ["--owner-principal", "--renewer-principal"],
  };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<TokensOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: { ...listing, example: "samsa tokens" },
    actions: {
      describe: {
        ...listing,
        description: "show the tokens that you may see",
        example: "samsa tokens describe --owner User:shop",
      },
      create: {
        description: "create a token, and print a client's configuration for it",
        options: [
          owner("the user that the token authenticates as"),
          option(
            "--renewer, --renewer-principal <user>",
            "a user who may renew the token besides its owner, such as User:shop",
            collectRepeatedOption,
          ),
          option("--max-life-time-period <ms>", "the maximum lifetime, including renewals", parseWholeNumber),
        ],
        example: "samsa tokens create --renewer User:shop",
        changes: true,
        run: (_, options) => withAdmin(options, ({ tokens }) => create(terminal, tokens, options)),
      },
      renew: {
        ...change,
        description: "extend the validity of a token",
        options: [
          hmac,
          option("--renew-time-period <ms>", "how long the token is valid from now on", parseWholeNumber),
        ],
        example: "samsa tokens renew TOKEN_ID",
        run: ([id], options) => changeExpiry(terminal, "renew", id, options),
      },
      expire: {
        ...change,
        description: "end the validity of a token",
        options: [
          hmac,
          option(
            "--expiry-time-period <ms>",
            "the time until it expires; by default it expires at once",
            parseWholeNumber,
          ),
          dryRunOption(),
        ],
        example: "samsa tokens expire TOKEN_ID",
        run: ([id], options) => changeExpiry(terminal, "expire", id, options),
      },
    },
  });
}

function changeExpiry(
  terminal: Terminal,
  action: "renew" | "expire",
  id: string | undefined,
  options: TokensOptions,
): Promise<void> {
  return withAdmin(options, async ({ tokens }) => {
    const hmac = id ? await secretOf(tokens, id) : requireArgument(options.hmac, `samsa tokens ${action} ID`);
    if (hmac !== (options.hmac ?? hmac))
      throw new StartError(`--hmac is not that of token ${id}. Give only one of them.`);
    if (options.dryRun) {
      const token = (await tokens.describe()).find((each) => each.hmac === hmac);
      if (token === undefined) throw new StartError("No token that is visible to you has this HMAC.");
      return printDryRun(terminal, options, { id: token.id }, [`expire token ${token.id} of ${token.owner}`]);
    }
    const expiryTimestamp =
      action === "renew"
        ? await tokens.renew(hmac, period("periodMs", options.renewTimePeriod))
        : await tokens.expire(hmac, period("afterMs", options.expiryTimePeriod));
    printResult(
      terminal,
      options,
      { expiryTimestamp },
      () => `The token expires at ${formatTimestamp(expiryTimestamp)}.\n`,
    );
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
