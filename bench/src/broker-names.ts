/** The brokers that a benchmark can compare: this checkout, Apache Kafka, the floor, and the releases. */
import { join } from "node:path";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { buildCommit } from "./against/earlier-build.ts";
import { apacheKafka } from "./report.ts";

export const brokerNames = ["samsa", "kafka", "floor", "0.13", "0.12", "0.11", "0.10", "0.9", "0.8", "0.7"] as const;
export type BrokerName = (typeof brokerNames)[number];
/** The floor only serves the sweep. */
export const wholeBrokerNames: readonly BrokerName[] = brokerNames.filter((name) => name !== "floor");

export const releaseCommits: Partial<Record<BrokerName, string>> = {
  "0.13": "b48505653",
  "0.12": "0ed46882a",
  "0.11": "3733b0976",
  "0.10": "6e750f644",
  "0.9": "a3c705ed7",
  "0.8": "bbdd6cc5d",
  "0.7": "59422ee7a",
};

/** For the charts. */
export const colours: Record<BrokerName, string> = {
  samsa: "#1a7f37",
  kafka: "#8250df",
  floor: "#24292f",
  "0.13": "#9a6700",
  "0.12": "#cf222e",
  "0.11": "#1b7c83",
  "0.10": "#bf3989",
  "0.9": "#0969da",
  "0.8": "#d4760a",
  "0.7": "#8c959f",
};

const titles: Partial<Record<BrokerName, string>> = { samsa: "Samsa", kafka: apacheKafka.title, floor: "the floor" };

export const titleOf = (broker: BrokerName): string => titles[broker] ?? `Samsa ${broker}`;

/** The first use of a release builds it. */
export function programOf(name: BrokerName): { kind: BrokerKind; entry: string | undefined } {
  if (name === "floor") return { kind: "samsa", entry: join(import.meta.dirname, "floor/floor.ts") };
  const commit = releaseCommits[name];
  return { kind: name === "kafka" ? "apache-kafka" : "samsa", entry: commit && buildCommit(commit) };
}
