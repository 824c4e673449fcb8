/** Describes a topology by the calls of its program, without the steps and topics that these add internally. */
import type { ValueType } from "@samsa/client";
import { changelogTopicName } from "../graph/internal-topics.ts";
import { parentStepNames, type Topology, type TopologyStep } from "../graph/topology.ts";
import { keyWindowOf } from "../records/key-windows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import type {
  ApplicationDescription,
  DescribedOutput,
  DescribedStep,
  DescribedStore,
  KeyFormat,
} from "./description.ts";
import { builtInTypeName } from "./value-text.ts";

interface DescribedSettings {
  readonly applicationId: string;
  readonly guarantee: string;
  readonly onBadRecord: string | { readonly deadLetterTopic: string } | ((error: never) => unknown);
}

export function describeTopology(topology: Topology, settings: DescribedSettings): ApplicationDescription {
  const { applicationId, guarantee, onBadRecord } = settings;
  const steps = describeSteps(topology);
  const globals = topology.steps.filter((step) => step.kind === "global");
  return {
    guarantee,
    hasWatermarks: topology.watermarks !== undefined,
    steps,
    stores: [
      ...Array.from(topology.stores, ([name, store]) =>
        describeStore(name, store, store.changelog === false ? undefined : changelogTopicName(applicationId, name)),
      ),
      ...Array.from(topology.globalStores, ([name, store]) =>
        describeStore(name, store, globals.find((step) => step.store === name)?.topic),
      ),
    ],
    outputs: describeOutputs(topology, settings),
    hasComputedOutputs:
      typeof onBadRecord === "function" ||
      topology.steps.some((step) => step.kind === "sink" && typeof step.topic !== "string"),
    tableTopics: steps.flatMap(({ method, reads }) => (method === "table" ? reads : [])),
    globalTopics: globals.map(({ topic }) => topic),
  };
}

function describeSteps(topology: Topology): DescribedStep[] {
  const { steps, labels, repartitionTopics } = topology;
  const calls = [...Map.groupBy(steps, ({ name }) => labels.calls.get(name) ?? name)];
  const indexes = new Map(calls.flatMap(([, own], index) => own.map(({ name }) => [name, index] as const)));
  const external = (topics: readonly string[]): string[] => topics.filter((topic) => !repartitionTopics.has(topic));
  return calls.map(([call, own], index) => {
    const parents = own.flatMap((step) => suppliersOf(step, topology)).flatMap((name) => indexes.get(name) ?? []);
    return {
      ...(typeof call === "string"
        ? { method: own[0]?.kind ?? "", name: call }
        : { method: call.method, name: call.givenName, location: call.location }),
      parents: [...new Set(parents)].filter((parent) => parent !== index),
      reads: external(own.flatMap(readsOf)),
      writes: external(own.flatMap(writesOf)),
      stores: own.flatMap((step) => storesOf(step).filter((store) => firstUserOf(store, steps) === step)),
    };
  });
}

/** The steps before this one, also through a repartition topic or a store. */
function suppliersOf(step: TopologyStep, { steps, repartitionTopics, globalLookups }: Topology): string[] {
  const repartitioned = readsOf(step).filter((topic) => repartitionTopics.has(topic));
  const writers = repartitioned.flatMap((topic) => steps.filter((other) => writesOf(other).includes(topic)));
  const stores = [storesOf(step), globalLookups.get(step.name) ?? []].flat();
  const owners = stores.flatMap((store) => firstUserOf(store, steps) ?? []);
  return [...parentStepNames(step), ...[...writers, ...owners].map(({ name }) => name)];
}

const readsOf = (step: TopologyStep): readonly string[] =>
  step.kind === "source" ? step.topics : step.kind === "global" ? [step.topic] : [];

const writesOf = (step: TopologyStep): readonly string[] =>
  step.kind === "sink" && typeof step.topic === "string" ? [step.topic] : [];

const storesOf = (step: TopologyStep): readonly string[] =>
  step.kind === "processor" ? step.stores : step.kind === "global" ? [step.store] : [];

const firstUserOf = (store: string, steps: readonly TopologyStep[]): TopologyStep | undefined =>
  steps.find((step) => storesOf(step).includes(store));

function describeStore(name: string, store: StoreDefinition, topic: string | undefined): DescribedStore {
  const { layout = "buffer", key, value } = store;
  return { name, topic, layout, key: keyFormatOf(key), valueType: builtInTypeName(value) };
}

function describeOutputs(topology: Topology, { onBadRecord }: DescribedSettings): DescribedOutput[] {
  const outputs = new Map<string, DescribedOutput>();
  const add = (topic: string | undefined, role: DescribedOutput["role"], key?: ValueType<unknown>): void => {
    if (topic === undefined || outputs.has(topic) || topology.repartitionTopics.has(topic)) return;
    outputs.set(topic, { topic, role, key: key === undefined ? {} : keyFormatOf(key) });
  };
  for (const step of topology.steps) add(writesOf(step)[0], "results", topology.types.get(step.name)?.key);
  if (typeof onBadRecord === "object") add(onBadRecord?.deadLetterTopic, "dead letters");
  add(topology.lateRecordsTopic || undefined, "late records");
  return [...outputs.values()];
}

function keyFormatOf(type: ValueType<unknown>): KeyFormat {
  const { keyType = type, window, sizeMs } = keyWindowOf(type) ?? {};
  return { type: builtInTypeName(keyType), window, sizeMs };
}
