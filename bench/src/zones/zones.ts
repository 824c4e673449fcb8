/** `npm run bench -- zones`: three nodes at a distance, on a network that forgets connections and cuts off a leader. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { namespaces } from "@samsa/interop-tests/machines";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import type { Measurements } from "../broker-turn.ts";
import { type ZoneFigures, zoneRowName, zoneRows } from "./figures.ts";
import { buildRouter } from "./zone-network.ts";

const validWord = /^(broker=(samsa|apache-kafka)|ms=\d+(,\d+)*)$/;
const measurementMsMax = 600_000;

export async function runZonesBench(words: readonly string[]): Promise<void> {
  if (!words.every((word) => validWord.test(word))) {
    console.error("zones takes: broker=samsa|apache-kafka ms=2,30");
    process.exit(2);
  }
  const { broker, ms = "2,30" }: Record<string, string> = Object.fromEntries(words.map((word) => word.split("=")));
  const kinds = (["samsa", "apache-kafka"] as const).filter((kind) => kind === (broker ?? kind));
  const roundTripsMs = ms.split(",").map(Number);
  install(["ip", "python", "go", ...(broker === "samsa" ? [] : (["kafka"] as const))]);
  await buildRouter();
  bundleSamsa();
  const round = new Map<BrokerKind, Measurements>();
  for (const kind of kinds) round.set(kind, await measureBroker(kind, roundTripsMs));
  const { markdown } = printComparison("zones", [round], zoneRows(roundTripsMs));
  if (words.length === 0) writeFileSync(join(import.meta.dirname, "../../results/zones.md"), markdown);
}

async function measureBroker(kind: BrokerKind, roundTripsMs: readonly number[]): Promise<Measurements> {
  const measurements: Measurements = new Map();
  for (const roundTripMs of roundTripsMs) {
    const program = [process.execPath, join(import.meta.dirname, "measure.ts"), kind, String(roundTripMs)];
    const { stdout } = await run("unshare", [...namespaces, ...program], { timeoutMs: measurementMsMax });
    const figures = Object.entries(JSON.parse(stdout.toString()) as ZoneFigures);
    for (const [figure, value] of figures) measurements.set(zoneRowName(figure, roundTripMs), value);
    console.log(
      `${kind}, ${roundTripMs} ms: ${figures.map(([key, value]) => `${key} ${value.toFixed(2)}`).join(", ")}`,
    );
  }
  return measurements;
}
