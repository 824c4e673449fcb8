/** Passes watermarks through the test driver's repartition topics, and advances its idle topics. */
import type { Clock } from "@samsa/env";
import type { TimePlan } from "../graph/time-plan.ts";
import type { WatermarkSettings } from "../graph/watermark-settings.ts";
import { timeOfIdleSources } from "../runtime/idle-time.ts";
import type { StreamTask } from "../runtime/task.ts";

export class TestWatermarks {
  readonly #plan: TimePlan;
  readonly #settings: WatermarkSettings;
  readonly #clock: Clock;
  readonly #quietSinceMs: Map<string, number>;

  constructor(plan: TimePlan, settings: WatermarkSettings, clock: Clock) {
    this.#plan = plan;
    this.#settings = settings;
    this.#clock = clock;
    this.#quietSinceMs = new Map(plan.domains.flat().map((topic) => [topic, clock.nowMs()]));
  }

  recordAdded(topic: string): void {
    this.#quietSinceMs.set(topic, this.#clock.nowMs());
  }

  /** Returns true if an input of the task has a new watermark. */
  raise({ watermarks, waiting, done }: StreamTask): boolean {
    if (watermarks === undefined || waiting > 0) return false;
    const nowMs = this.#clock.nowMs();
    const raised = Array.from(watermarks.ofOutputs(), ([topic, watermarkMs]) => {
      const inputs = this.#plan.writersOf(topic).flatMap((writer) => this.#plan.inputsBefore(topic, writer));
      return watermarks.raise(topic, watermarkMs, Math.max(0, ...inputs.map((input) => watermarks.pauseOf(input))));
    });
    // A test lets no time pass between its records, so a jump releases final results without waiting for idleness.
    for (const [topic, { timeMs, unconfirmed }] of done)
      if (!this.#plan.repartitionTopics.has(topic))
        raised.push(watermarks.raise(topic, Math.max(timeMs, unconfirmed?.highestMs ?? -1)));
    for (const domain of this.#plan.domains) {
      const sources = domain
        .filter((topic) => !this.#plan.repartitionTopics.has(topic))
        .map((topic) => ({
          topic,
          watermarkMs: watermarks.ofInput(topic) ?? -1,
          isIdle: nowMs - (this.#quietSinceMs.get(topic) ?? nowMs) >= this.#settings.idleMs,
        }));
      const timeMs = timeOfIdleSources(sources, this.#settings, nowMs);
      for (const { topic, isIdle } of sources) if (isIdle) raised.push(watermarks.raise(topic, timeMs));
    }
    return raised.includes(true);
  }
}
