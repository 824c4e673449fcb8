/**
 * What the deploy key of an application may do without permissions on the cluster: everything with the connectors
 * `shop` and `shop.NAME`.
 *
 * Invariant: a connector works with the worker's permissions, so such a key can store only a configuration that reaches
 * no topic or group of others, and no secret, port or cloud role of the worker.
 */
import { ConnectError, type StringMap } from "@samsa/connect";
import { splitCommaList } from "@samsa/env";
import { problemsPath } from "@samsa/health/problems";
import type { OwnedNamesLookup } from "./owned-connectors.ts";

const sources = ["postgresql", "mysql", "mariadb", "mongodb"];
const sinks = ["postgresql-sink", "mongodb-sink", "redis", "opensearch", "http"];

/** A setting with such a name can choose a topic, a group or a registry. It is refused unless a rule below knows it. */
const reaching = /topic|converter|group\.id|transforms|predicates|^outbox\.|^signal\./i;
const harmless =
  /^(?:topic\.creation\..+|errors\.deadletterqueue\.topic\.replication\.factor|(?:key|value|header)\.converter(?:\.schemas\.enable)?)$/;
/** Only the transforms of a source choose the topics that it writes. */
const harmlessInSinks = /^(?:transforms|predicates)(?:\.|$)/;

/** By their settings, functions that return the named topics, or the starts of their names. */
const topicReaders: ReadonlyMap<string, (value: string) => string[]> = new Map([
  ["topics", (value: string) => [...splitCommaList(value)]],
  ["topics.regex", (value: string) => [startOfMatches(value)]],
  ["topic.prefix", (value: string) => [`${value}.`]],
  ["errors.deadletterqueue.topic.name", (value: string) => [value]],
]);

/**
 * A PATCH would mix its settings with those of an administrator, a rewrite saves rows in a topic of the administrators,
 * and `POST /connectors` has no name in its path.
 */
export function isDeployerRequest(route: string): boolean {
  if (route === "PATCH /connectors/:name/config" || route === "POST /connectors/:name/rewrites") return false;
  return route.includes(" /connectors/:name") || route === `DELETE ${problemsPath}/:name`;
}

export async function findDeployedConnectors(
  names: readonly string[],
  deployedNames: OwnedNamesLookup,
): Promise<readonly string[]> {
  const valid = names.filter((name) => /^[\w.-]{1,200}$/.test(name));
  const deployed = await deployedNames(valid.map((name) => `${name}.`));
  return valid.filter((name) => deployed.has(`${name}.`));
}

/** Rejects with a 403 that names the setting. */
export async function requireConfinedConnector(config: StringMap, deployedNames: OwnedNamesLookup): Promise<void> {
  const refuse = (what: string): never => {
    throw new ConnectError(403, `The key of an application may not ${what}. That needs ALTER on the cluster.`);
  };
  const { "connector.class": connectorClass = "" } = config;
  if (![...sources, ...sinks].includes(connectorClass))
    refuse(`use another connector.class than ${[...sources, ...sinks].join(", ")}`);
  for (const [setting, value] of Object.entries(config)) {
    if (/\$\{(?:env|file):/.test(value)) refuse(`use a secret of the worker, as ${setting} does`);
    const topics = topicReaders.get(setting)?.(value);
    if (topics !== undefined) {
      const own = await deployedNames(topics.filter((topic) => /^[\w.-]+$/.test(topic)));
      if (!topics.every((topic) => own.has(topic)))
        refuse(`set ${setting} to ${value}, because all its topics must begin with the application's name and a dot`);
    } else if (
      reaching.test(setting) &&
      !harmless.test(setting) &&
      !(sinks.includes(connectorClass) && harmlessInSinks.test(setting))
    )
      refuse(`set ${setting}`);
  }
}

/** Only an expression such as `shop[.]public[.].+` has a start that is certain. That of any other one is empty. */
function startOfMatches(regex: string): string {
  const [, literal = ""] = /^((?:[\w-]|\\\.|\[\.\])+)\.[*+][^|]*$/.exec(regex) ?? [];
  return literal.replaceAll(/[\\[\]]/g, "");
}
