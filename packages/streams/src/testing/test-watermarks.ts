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
  raise({ watermarks, waiting }: StreamTask): boolean {
    if (watermarks === undefined || waiting > 0) return false;
    const nowMs = this.#clock.nowMs();
    const next = watermarks.ofOutputs();
    for (const domain of this.#plan.domains) {
      const sources = domain
        .filter((topic) => !this.#plan.repartitionTopics.has(topic))
        .map((topic) => ({
          topic,
          watermarkMs: watermarks.ofInput(topic) ?? -1,
          isIdle: nowMs - (this.#quietSinceMs.get(topic) ?? nowMs) >= this.#settings.idleMs,
        }));
      const timeMs = timeOfIdleSources(sources, this.#settings, nowMs);
      for (const { topic, isIdle } of sources) if (isIdle) next.set(topic, timeMs);
    }
    return Array.from(next, ([topic, watermarkMs]) => watermarks.raise(topic, watermarkMs)).includes(true);
  }
}
