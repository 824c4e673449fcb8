/** `samsa acls`: kafka-acls.sh with its options, and `explainAcls`, which shows the ACL that decides. */
import type { Admin, Kafka } from "@samsa/client";
import { ineffectiveAclReason, normalizeHostAddress } from "@samsa/metadata/acls";
import { groupsClaimKey } from "@samsa/metadata/configuration";
import type { Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  type Acl,
  type AclBinding,
  aclBindingsFromOptions,
  aclResourcesFromOptions,
  expandOwnerOption,
  type OwnerOptions,
  parsePrincipal,
} from "./acl-options.ts";
import { describeLogin, explainAcls } from "./acls-explain.ts";
import { formatAclTable } from "./acls-table.ts";

interface AclsOptions extends ClusterOptions, OwnerOptions, DryRunOptions {
  readonly principal?: readonly string[];
  readonly host?: string;
  readonly force?: true;
}

const resourceOptions = (): Option[] => [
  option("--topic <name>", "a topic, * for all; all resource options may be repeated", collectRepeatedOption),
  option("--group <name>", "a group", collectRepeatedOption),
  option("--cluster", "the cluster resource"),
  option("--transactional-id <id>", "a transactional id", collectRepeatedOption),
  option("--delegation-token <id>", "a delegation token", collectRepeatedOption),
  option(
    "--user-principal <user>",
    "a user whose delegation tokens may be created or described",
    collectRepeatedOption,
  ),
  option(
    "--resource-pattern-type <type>",
    "an exact name or a prefix; for existing ACLs also any type, or all that match the name",
  ).choices(["literal", "prefixed", "any", "match"]),
];

const entryOptions = (): Option[] => [
  option("--allow, --allow-principal <user>", "a principal to allow, such as User:shop", collectRepeatedOption),
  option("--deny, --deny-principal <user>", "a principal to deny, which overrides every allow", collectRepeatedOption),
  option("--allow-host <address>", "allow only from this address", collectRepeatedOption),
  option("--deny-host <address>", "deny only from this address", collectRepeatedOption),
  option("--operation <name>", "Read, Write, Describe …; all by default", collectRepeatedOption),
  option("--producer", "the operations of a producer on its --topic and --transactional-id"),
  option("--consumer", "the operations of a consumer on its --topic and --group"),
  option(
    "--owner <prefix>",
    "all topics, groups, transactional ids and subjects with this prefix, and operating their connectors",
    collectRepeatedOption,
  ),
  option("--idempotent", "with --producer: required by brokers before Kafka 2.8"),
];

export function defineCommand(command: Command, terminal: Terminal): void {
  const onAcls =
    (work: typeof add) =>
    (_: unknown, options: AclsOptions): Promise<void> =>
      withAdmin(options, ({ acls }, kafka) => work(terminal, acls, expandOwnerOption(options), kafka));
  const listing = {
    options: [...resourceOptions(), option("--principal <user>", "only ACLs of this principal", collectRepeatedOption)],
    run: onAcls(list),
  };
  const change = {
    changes: true,
    tolerates: ["--idempotent"],
    hints: { "--principal": "Use --allow or --deny.", "--host": "Use --allow-host or --deny-host." },
    unusedWithout: {
      "--allow-principal": ["--allow-host"],
      "--deny-principal": ["--deny-host"],
      "--producer": ["--idempotent"],
    },
  };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<AclsOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: { ...listing, example: "samsa acls" },
    actions: {
      list: {
        ...listing,
        description: "show all ACLs, or those of a resource",
        example: "samsa acls list --topic orders",
      },
      add: {
        ...change,
        description: "allow or deny operations on resources",
        options: [...resourceOptions(), ...entryOptions(), dryRunOption()],
        example: "samsa acls add --allow User:shop --producer --topic orders",
        run: onAcls(add),
      },
      explain: {
        description: "show whether an operation is allowed, and the ACL that decides",
        arguments: {
          "<principal>": "such as User:shop or Group:payments",
          "<operation>": "such as READ",
          "<resource>": "such as topic:orders, group:billing or cluster",
        },
        options: [option("--host <address>", "the client's address")],
        example: "samsa acls explain User:shop WRITE topic:orders",
        run: (names, options) =>
          withAdmin(options, ({ acls }, kafka) => explainAcls(terminal, { acls, kafka }, names, options)),
      },
      remove: {
        ...change,
        description: "remove some ACLs of resources, or without --allow and --deny all of them",
        options: [...resourceOptions(), ...entryOptions(), option("--force", "without confirmation"), dryRunOption()],
        example: "samsa acls remove --allow User:shop --producer --topic orders --force",
        run: onAcls(remove),
      },
    },
  });
}

/** Warns of resources that `--producer` and `--consumer` do not cover. */
function requestedRules(terminal: Terminal, options: AclsOptions): AclBinding[] {
  const rules = aclBindingsFromOptions(options);
  for (const { resourceType, resourceName } of rules.length === 0 ? [] : aclResourcesFromOptions(options))
    if (!rules.some((rule) => rule.resourceType === resourceType))
      terminal.writeMessage(
        `Warning: ${options.producer ? "--producer" : "--consumer"} has no effect on ${resourceType} ${resourceName}.`,
      );
  return rules;
}

function textOf({ permissionType, principal, host, operation, patternType, resourceType, resourceName }: Acl): string {
  return `${permissionType} ${principal} from ${host} to ${operation} ${resourceType} ${resourceName} (${patternType})`;
}

/** Without a pattern type, lists all ACLs that match the name, because that is what users mostly need. */
async function list(terminal: Terminal, acls: Admin["acls"], options: AclsOptions): Promise<void> {
  const { resourcePatternType = "match" } = options;
  const found = await matching(acls, aclResourcesFromOptions(options), patternFilter(resourcePatternType));
  const principals = options.principal?.map(parsePrincipal);
  const shown = found.filter(({ principal }) => principals === undefined || principals.includes(principal));
  printResult(terminal, options, shown, () => formatAclTable(shown));
}

async function warnOfUnknownPrincipals(terminal: Terminal, kafka: Kafka, rules: readonly AclBinding[]): Promise<void> {
  const others = new Set(rules.map(({ principal }) => principal).filter((each) => !each.startsWith("User:")));
  const hasGroups = others.size > 0 && (await describeLogin(kafka))?.groups !== undefined;
  for (const principal of others)
    if (!hasGroups || !principal.startsWith("Group:"))
      terminal.writeMessage(
        `Warning: ${principal} matches nobody in Samsa, where each principal starts with "User:", or with "Group:" if the brokers have ${groupsClaimKey}.`,
      );
}

async function add(terminal: Terminal, acls: Admin["acls"], options: AclsOptions, kafka: Kafka): Promise<void> {
  const { resourcePatternType: type = "literal" } = options;
  if (type !== "literal" && type !== "prefixed")
    throw new StartError(`--resource-pattern-type ${type} only works for searching; a new ACL is literal or prefixed.`);
  const rules = requestedRules(terminal, options);
  if (rules.length === 0) throw new StartError("Specify a principal: --allow User:name or --deny User:name.");
  const patternType = type === "literal" ? "LITERAL" : "PREFIXED";
  const added = rules.map(
    (rule): Acl => ({
      ...rule,
      // Apache Kafka compares the text, so ::1 would never apply there.
      host: normalizeHostAddress(rule.host),
      patternType: rule.resourceType === "CLUSTER" ? "LITERAL" : patternType,
    }),
  );
  const [reason] = added.flatMap((acl) => ineffectiveAclReason(acl) ?? []);
  if (reason !== undefined) throw new StartError(reason);
  await warnOfUnknownPrincipals(terminal, kafka, rules);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      added,
      added.map((acl) => `add ${textOf(acl)}`),
    );
  const outcomes = await acls.create(added);
  const created = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () => formatAclTable(created));
}

async function remove(terminal: Terminal, acls: Admin["acls"], options: AclsOptions): Promise<void> {
  const pattern = patternFilter(options.resourcePatternType ?? "literal");
  const rules = requestedRules(terminal, options);
  const isPart = options.operation !== undefined || options.producer === true || options.consumer === true;
  if (rules.length === 0 && isPart) throw new StartError("Specify a principal: --allow User:name or --deny User:name.");
  const spellings = rules.flatMap((rule) => [rule, { ...rule, host: normalizeHostAddress(rule.host) }]);
  const filters = (rules.length > 0 ? spellings : aclResourcesFromOptions(options)).map((each) => ({
    ...each,
    ...pattern,
  }));
  const found = unique((await Promise.all(filters.map((filter) => acls.list(filter)))).flat());
  if (found.length === 0) throw new StartError("No ACL matches; samsa acls list shows the existing ones.");
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      found,
      found.map((acl) => `remove ${textOf(acl)}`),
    );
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
