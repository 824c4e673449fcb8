/**
 * Generated names of stores contain a number that counts the steps before them. If a step is added there, the stores
 * get other names: their totals would start from zero, and nobody would read the old changelogs any more.
 */
import { KafkaError } from "@samsa/client";
import { changelogTopicName } from "./internal-topics.ts";
import type { Topology } from "./topology.ts";

const generatedName = /^(.*STATE-STORE-)(\d{10})$/;

/** `topics` has all existing topics. Throws KafkaError BAD_OPTION with the names to set. */
export function checkStoresNotRenumbered(topology: Topology, applicationId: string, topics: ReadonlySet<string>): void {
  const moved = [...topology.stores.keys()].flatMap((store) => {
    const [, prefix] = generatedName.exec(store) ?? [];
    if (prefix === undefined || topics.has(changelogTopicName(applicationId, store))) return [];
    const old = oldNames(prefix, applicationId, topics).find((name) => !topology.stores.has(name));
    return old === undefined ? [] : [{ store, old }];
  });
  if (moved.length === 0) return;
  const hints = moved.map(({ store, old }) => `${store} was ${old} before: set { store: "${old}" } there`);
  throw new KafkaError(
    "BAD_OPTION",
    `the topology has changed, and stores with generated names would lose their content. ${hints.join(". ")}. Or allow it with movedStores: "reset"`,
  );
}

function oldNames(prefix: string, applicationId: string, topics: ReadonlySet<string>): string[] {
  const [before, after] = changelogTopicName(applicationId, "\n").split("\n") as [string, string];
  return [...topics]
    .filter((topic) => topic.startsWith(before + prefix) && topic.endsWith(after))
    .map((topic) => topic.slice(before.length, -after.length))
    .filter((name) => generatedName.test(name))
    .sort();
}
