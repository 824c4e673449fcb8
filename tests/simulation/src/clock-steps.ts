/** The fault of wall clocks that are set back or forward. They stay wrong, because no interval may depend on them. */
import type { Random } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";

/** Two clocks differ by less than an hour, from which on brokers refuse a timestamp (`message.timestamp.after.max.ms`). */
const errorMsMax = 25 * 60_000;

export function stepClocks(simulation: Simulation, hosts: readonly string[], random: Random): void {
  for (const host of hosts) simulation.skewClock(host, random.integer(2 * errorMsMax) - errorMsMax);
}
