/** An object store that refuses requests, loses or delays responses, and carries out writes that have timed out. */
import { type Clock, type ObjectStore, ObjectStoreError } from "@samsa/env";
import { type BucketFault, SimulatedBucket, type Simulation } from "@samsa/env/simulated";

const faults: readonly BucketFault[] = ["unavailable", "unavailable", "cut short", "unanswered", "unanswered"];
const delayMsMax = 20_000;

export class LossyStore {
  /** One of so many requests has a fault; 0 for none. */
  oneOf = 0;
  faultCount = 0;
  readonly #bucket = new SimulatedBucket();
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    const { random } = simulation.world("store");
    this.#bucket.faultOf = () => {
      if (!this.#isHit()) return undefined;
      return random.integer(30) === 0 ? "late" : faults[random.integer(faults.length)];
    };
  }

  /** The objects as they are, for a test that must not be disturbed. */
  get real(): ObjectStore {
    const bucket = Object.assign(new SimulatedBucket(), { objects: this.#bucket.objects });
    return bucket.from(this.#simulation.world("store").clock);
  }

  /** The store as the host with this clock uses it. */
  from(clock: Clock): ObjectStore {
    const store = this.#bucket.from(clock);
    return {
      ...store,
      put: (key, content) => this.#timeOut(key, () => this.real.put(key, content)) ?? store.put(key, content),
      putNew: (key, content) => this.#timeOut(key, () => this.real.putNew(key, content)) ?? store.putNew(key, content),
    };
  }

  /** Now and then a write fails at once, and takes effect later, also if its writer is dead by then. */
  #timeOut(key: string, write: () => Promise<unknown>): Promise<never> | undefined {
    if (!this.#isHit()) return undefined;
    const { clock, random } = this.#simulation.world("store");
    clock.setTimer(random.integer(1 + random.integer(delayMsMax)), () => void write());
    return Promise.reject(new ObjectStoreError("unavailable", `${key}: timed out`));
  }

  #isHit(): boolean {
    const isHit = this.oneOf > 0 && this.#simulation.world("store").random.integer(this.oneOf) === 0;
    if (isHit) this.faultCount++;
    return isHit;
  }
}
