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
    const all = oldNames(prefix, applicationId, topics);
    const old = all.find((name) => !topology.stores.has(name));
    return old === undefined ? [] : [{ store, old, prefix, all }];
  });
  if (moved.length === 0) return;
  const hints = new Set(
    moved.map(({ store, old, prefix, all }) => {
      const unnamed = unnamedStoresOf(topology).filter((name) => name.startsWith(prefix));
      const free = all.filter((name) => unnamed.includes(name) || !topology.stores.has(name));
      if (unnamed.length > 1 || free.length > 1) return explainAmbiguousStores(topology, { unnamed, before: free });
      return `${store} was ${old} before: set { store: "${old}" } there`;
    }),
  );
  throw new KafkaError(
    "BAD_OPTION",
    `the topology has changed, and stores with generated names would lose their content. ${[...hints].join(". ")}. Or allow it with movedStores: "reset"`,
  );
}

export function unnamedStoresOf({ stores, generatedStores }: Pick<Topology, "stores" | "generatedStores">): string[] {
  return [...stores.keys()].filter((name) => generatedStores.has(name));
}

/** Stores of one kind, of which only the program's author knows which one is which. */
export interface AmbiguousStores {
  readonly unnamed: readonly string[];
  /** The names in the last version, in the order of its program. */
  readonly before: readonly string[];
}

export function explainAmbiguousStores({ steps, labels }: Topology, { unnamed, before }: AmbiguousStores): string {
  const calls = unnamed.map((store) =>
    labels.of(steps.find((step) => step.kind === "processor" && step.stores.includes(store))?.name ?? store),
  );
  const options = before.map((name) => `{ store: "${name}" }`);
  return `Name the stores of ${calls.join(", ")}. Give each new one a name of your own. The earlier ones keep their rows with ${options.join(", ")}, in the order of the earlier program`;
}

function oldNames(prefix: string, applicationId: string, topics: ReadonlySet<string>): string[] {
  const [before, after] = changelogTopicName(applicationId, "\n").split("\n") as [string, string];
  return [...topics]
    .filter((topic) => topic.startsWith(before + prefix) && topic.endsWith(after))
    .map((topic) => topic.slice(before.length, -after.length))
    .filter((name) => generatedName.test(name))
    .sort();
}
