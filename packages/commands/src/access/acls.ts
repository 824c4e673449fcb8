/** `samsa acls`: kafka-acls.sh with its options, and `explainAcls`, which shows the ACL that decides. */
import type { Admin } from "@samsa/client";
import { type Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  type Acl,
  type AclOptions,
  aclBindingsFromOptions,
  aclResourcesFromOptions,
  parsePrincipal,
} from "./acl-options.ts";
import { explainAcls } from "./acls-explain.ts";
import { formatAclTable } from "./acls-table.ts";

interface AclsOptions extends ClusterOptions, AclOptions {
  readonly resourcePatternType?: "literal" | "prefixed" | "any" | "match";
  readonly principal?: readonly string[];
  readonly host?: string;
  readonly force?: true;
}

const actions = ["list", "add", "remove", "explain"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: true });
  command
    .option("--topic <name>", "a topic, * for all; all resource options may be repeated", collectRepeatedOption)
    .option("--group <name>", "a group", collectRepeatedOption)
    .option("--cluster", "the cluster resource")
    .option("--transactional-id <id>", "a transactional id", collectRepeatedOption)
    .option("--delegation-token <id>", "a delegation token", collectRepeatedOption)
    .option(
      "--user-principal <user>",
      "a user whose delegation tokens may be created or described",
      collectRepeatedOption,
    )
    .addOption(
      new Option(
        "--resource-pattern-type <type>",
        "add: an exact name or a prefix; list, remove: only ACLs of this type, any type, or all that match the name",
      ).choices(["literal", "prefixed", "any", "match"]),
    )
    .option(
      "--allow, --allow-principal <user>",
      "add, remove: a principal to allow, such as User:shop",
      collectRepeatedOption,
    )
    .option(
      "--deny, --deny-principal <user>",
      "add, remove: a principal to deny, which overrides every allow",
      collectRepeatedOption,
    )
    .option("--allow-host <address>", "add, remove: allow only from this address", collectRepeatedOption)
    .option("--deny-host <address>", "add, remove: deny only from this address", collectRepeatedOption)
    .option("--operation <name>", "add, remove: Read, Write, Describe …; all by default", collectRepeatedOption)
    .option("--producer", "add, remove: the operations of a producer on its --topic and --transactional-id")
    .option("--consumer", "add, remove: the operations of a consumer on its --topic and --group")
    .option("--idempotent", "with --producer: required by brokers before Kafka 2.8")
    .option("--principal <user>", "list: only ACLs of this principal", collectRepeatedOption)
    .option("--host <address>", "explain: the client's address")
    .option("--force", "remove: without confirmation");
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: AclsOptions) => {
    const { action, names } = parseAction(command, actions, words);
    if (action !== "explain" && names.length > 0)
      throw new StartError(`Unexpected arguments: ${names.join(" ")}. Use options such as --topic.`);
    await withAdmin(options, async ({ acls }) => {
      if (action === "explain") await explainAcls(terminal, acls, names, options);
      else if (action === "add") await add(terminal, acls, options);
      else if (action === "remove") await remove(terminal, acls, options);
      else await list(terminal, acls, options);
    });
  });
}

/** Without a pattern type, lists all ACLs that match the name, because that is what users mostly need. */
async function list(terminal: Terminal, acls: Admin["acls"], options: AclsOptions): Promise<void> {
  const { resourcePatternType = "match" } = options;
  const found = await matching(acls, aclResourcesFromOptions(options), patternFilter(resourcePatternType));
  const principals = options.principal?.map(parsePrincipal);
  const shown = found.filter(({ principal }) => principals === undefined || principals.includes(principal));
  printResult(terminal, options, shown, () => formatAclTable(shown));
}

async function add(terminal: Terminal, acls: Admin["acls"], options: AclsOptions): Promise<void> {
  const { resourcePatternType: type = "literal" } = options;
  if (type !== "literal" && type !== "prefixed")
    throw new StartError(`--resource-pattern-type ${type} only works for searching; a new ACL is literal or prefixed.`);
  const rules = aclBindingsFromOptions(options);
  if (rules.length === 0) throw new StartError("Specify a principal: --allow User:name or --deny User:name.");
  const patternType = type === "literal" ? "LITERAL" : "PREFIXED";
  const outcomes = await acls.create(
    rules.map((rule) => ({ ...rule, patternType: rule.resourceType === "CLUSTER" ? "LITERAL" : patternType })),
  );
  const created = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () => formatAclTable(created));
}

async function remove(terminal: Terminal, acls: Admin["acls"], options: AclsOptions): Promise<void> {
  const pattern = patternFilter(options.resourcePatternType ?? "literal");
  const rules = aclBindingsFromOptions(options);
  const isPart = options.operation !== undefined || options.producer === true || options.consumer === true;
  if (rules.length === 0 && isPart) throw new StartError("Specify a principal: --allow User:name or --deny User:name.");
  const filters = (rules.length > 0 ? rules : aclResourcesFromOptions(options)).map((each) => ({
    ...each,
    ...pattern,
  }));
  const found = unique((await Promise.all(filters.map((filter) => acls.list(filter)))).flat());
  if (found.length === 0) throw new StartError("No ACL matches; samsa acls list shows the existing ones.");
  if (options.force !== true) {
    terminal.writeMessage(formatAclTable(found).trimEnd());
    if (!(await promptForConfirmation(terminal, "Remove these ACLs?")))
      return terminal.writeMessage("Nothing was removed; --force removes ACLs without confirmation.");
  }
  const outcomes = successfulOutcomes(terminal, await acls.delete(filters));
  const removed = unique(outcomes.flatMap(({ deleted }) => deleted));
  printResult(
    terminal,
    options,
    removed,
    () => `Removed ${removed.length} ${removed.length === 1 ? "rule" : "rules"}.\n`,
  );
}

async function matching(
  acls: Admin["acls"],
  resources: ReturnType<typeof aclResourcesFromOptions>,
  pattern: ReturnType<typeof patternFilter>,
): Promise<Acl[]> {
  if (resources.length === 0) return acls.list(pattern.patternType === "MATCH" ? {} : pattern);
  return unique((await Promise.all(resources.map((each) => acls.list({ ...each, ...pattern })))).flat());
}

function patternFilter(type: NonNullable<AclsOptions["resourcePatternType"]>) {
  const types = { literal: "LITERAL", prefixed: "PREFIXED", match: "MATCH" } as const;
  return type === "any" ? {} : { patternType: types[type] };
}

function unique(acls: readonly Acl[]): Acl[] {
  return [...new Map(acls.map((acl) => [JSON.stringify(acl), acl])).values()];
}
