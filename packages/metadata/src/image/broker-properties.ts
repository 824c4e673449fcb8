/** The dynamic settings of one broker. A node has one configuration, so its further brokers inherit its settings. */
import { splitCommaList } from "@samsa/env";
import { configResourceType } from "@samsa/protocol";
import type { ConfigurationsImage } from "./configurations-image.ts";
import { coreOfBroker, directoryOfCore, nodeOfBroker } from "./node-brokers.ts";

type Properties = ReadonlyMap<string, string>;

const cordonedKey = "cordoned.log.dirs";

/** By the node's settings. Callers detect a change by the identity of the result. */
const lastResults = new WeakMap<Properties, Map<number, { readonly own: Properties; readonly all: Properties }>>();

export function dynamicPropertiesOfBroker(configurations: ConfigurationsImage, brokerId: number): Properties {
  const own = configurations.properties(configResourceType.broker, String(brokerId));
  const core = coreOfBroker(brokerId);
  if (core === 1) return own;
  const ofNode = configurations.properties(configResourceType.broker, String(nodeOfBroker(brokerId)));
  if (ofNode.size === 0) return own;
  const results = lastResults.get(ofNode) ?? new Map();
  const last = results.get(brokerId);
  if (last?.own === own) return last.all;
  const all = new Map([...propertiesForCore(ofNode, core), ...own]);
  lastResults.set(ofNode, results.set(brokerId, { own, all }));
  return all;
}

/** Leaves out the node's listeners, and replaces its cordoned directories by those of the core. */
export function propertiesForCore(ofNode: Properties, core: number): Map<string, string> {
  const properties = new Map(ofNode);
  properties.delete("listeners");
  properties.delete("advertised.listeners");
  const cordoned = splitCommaList(ofNode.get(cordonedKey)).map((path) =>
    path === "*" ? path : directoryOfCore(path, core),
  );
  return cordoned.length === 0 ? properties : properties.set(cordonedKey, cordoned.join());
}
