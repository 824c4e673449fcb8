/** Defaults for topics that differ between brokers, so that a topic's behaviour depends on its leader. */
import { readTopicConfigDefaults, topicConfigSynonyms } from "@samsa/metadata/configuration";
import type { ClusterState, ConfigEntry } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList, quoteShellArgument } from "./formatting.ts";

const brokerKeys = new Set([...topicConfigSynonyms.values()].flat().map(({ name }) => name));
/** Static settings of coordinators and of the authorizer, which clients notice, too. */
const staticKeys = ["offsets.retention.minutes", "auto.create.topics.enable", "authorizer.class.name"];

export function checkBrokerSettingsMatch({ brokerConfigs }: ClusterState): HealthFinding[] {
  const brokers = Array.from(brokerConfigs, ([id, entries]) => ({ id, entries, values: valuesOf(entries) }));
  return [...topicConfigSynonyms.keys(), ...staticKeys].flatMap((key) => {
    const groups = Array.from(
      Map.groupBy(
        brokers.filter(({ values }) => values.has(key)),
        ({ values }) => values.get(key) ?? "",
      ),
      ([value, same]) => ({
        value,
        ids: same.map(({ id }) => id),
      }),
    );
    const [chosen, ...others] = groups.toSorted(
      (a, b) => keptBy(key, b.value) - keptBy(key, a.value) || b.ids.length - a.ids.length,
    );
    if (chosen === undefined || others.length === 0) return [];
    const nodes = others.flatMap(({ ids }) => ids);
    const brokerKey = topicConfigSynonyms.get(key)?.[0]?.name;
    const values = groups.map(({ value, ids }) => `${value || "empty"} on ${formatNodeList(ids)}`).join(", and ");
    const cause = `${brokerKey ?? key} is ${values}. Clients notice the difference when leaders change.`;
    // Each cleanup policy deletes records that another one keeps.
    if (brokerKey === undefined || key === "cleanup.policy")
      return createFinding("settings-differ", "warning", {
        cause,
        nodes,
        advice: "Give all nodes the same value, and restart those that change.",
      });
    // A broker's own dynamic setting has precedence over the default of all.
    const own = brokers.find(
      ({ id, entries }) =>
        nodes.includes(id) &&
        entries.some(({ name, source }) => name === brokerKey && source === "DYNAMIC_BROKER_CONFIG"),
    );
    const value = chosen.value.includes(",") ? `[${chosen.value}]` : chosen.value;
    const target = own === undefined ? "--broker-defaults" : `--broker ${own.id}`;
    return createFinding("settings-differ", "warning", {
      cause,
      nodes,
      advice: "Give all nodes the same value:",
      command: `samsa configs alter ${target} ${quoteShellArgument(`${brokerKey}=${value}`)}`,
    });
  });
}

function valuesOf(entries: readonly ConfigEntry[]): Map<string, string> {
  const set = entries.flatMap(({ name, value, source }) =>
    value === null || source === "DEFAULT_CONFIG" || !brokerKeys.has(name) ? [] : [[name, value] as const],
  );
  const others = entries.filter(({ name }) => staticKeys.includes(name));
  return new Map([...knownDefaultsOf(new Map(set)), ...others.map(({ name, value }) => [name, value ?? ""] as const)]);
}

/** Older releases of Kafka accept values that are invalid today. Such a broker's defaults are not compared. */
function knownDefaultsOf(settings: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  try {
    return readTopicConfigDefaults(settings);
  } catch {
    return new Map();
  }
}

/** Ranks the values by how many records they keep, so that the suggested one deletes nothing that a broker has kept. */
function keptBy(key: string, value: string): number {
  if (key === "unclean.leader.election.enable") return value === "false" ? 1 : 0;
  if (!/(retention\.(ms|bytes)|compaction\.lag\.ms)$/.test(key)) return 0;
  return Number(value) < 0 ? Number.MAX_VALUE : Number(value);
}
