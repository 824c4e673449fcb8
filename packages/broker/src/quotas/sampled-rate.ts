/**
 * The rate per second over the last ten seconds: the sum of one-second samples, as Kafka's quotas compute it. So a
 * burst of ten seconds' worth is allowed.
 *
 * Has no clock: callers pass the time.
 */

const sampleMs = 1000;
/** Ten complete samples and the current one. */
const samples = 11;
const windowMsMin = (samples - 1) * sampleMs;
/** The longest time that a quota can throttle a request that is within the quota by itself. */
export const quotaBurstSeconds: number = windowMsMin / 1000;

interface Sample {
  sum: number;
  beganMs: number;
  lastMs: number;
}

export class SampledRate {
  /** One more than is counted, for the sample that began before the window and extends into it. */
  readonly #samples: Sample[] = [];
  #current = 0;

  record(amount: number, nowMs: number): void {
    const sample = this.#sampleAt(nowMs);
    sample.sum += amount;
    sample.lastMs = nowMs;
  }

  perSecond(nowMs: number): number {
    return this.#measure(nowMs).perSecond;
  }

  /** Returns how long nothing may be recorded until the rate is back at the limit; 0 if it is not exceeded. */
  overMs(limit: number, nowMs: number): number {
    const { perSecond, windowMs } = this.#measure(nowMs);
    return perSecond <= limit ? 0 : Math.round(((perSecond - limit) / limit) * windowMs);
  }

  #measure(nowMs: number): { readonly perSecond: number; readonly windowMs: number } {
    let sum = 0;
    let oldestMs = nowMs;
    for (const sample of this.#samples) {
      if (nowMs - sample.lastMs >= samples * sampleMs) reset(sample, nowMs);
      sum += sample.sum;
      oldestMs = Math.min(oldestMs, sample.beganMs);
    }
    // Missing samples of the ten count as zero.
    const elapsedMs = nowMs - oldestMs;
    const missing = Math.max(0, samples - 1 - Math.floor(elapsedMs / sampleMs));
    const windowMs = elapsedMs + missing * sampleMs;
    return { perSecond: (sum * 1000) / windowMs, windowMs };
  }

  #sampleAt(nowMs: number): Sample {
    const current = this.#samples[this.#current];
    if (current !== undefined && nowMs - current.beganMs < sampleMs) return current;
    if (current !== undefined) this.#current = (this.#current + 1) % (samples + 1);
    const next = this.#samples[this.#current];
    if (next !== undefined) return reset(next, nowMs);
    const sample = { sum: 0, beganMs: nowMs, lastMs: nowMs };
    this.#samples.push(sample);
    return sample;
  }
}

function reset(sample: Sample, nowMs: number): Sample {
  sample.sum = 0;
  sample.beganMs = nowMs;
  sample.lastMs = nowMs;
  return sample;
}
