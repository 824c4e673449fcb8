/**
 * Copies under the same names would repeat every record for ever if they formed a cycle. So such a copy writes heartbeats,
 * with the ids of the clusters instead of their aliases, and does not run while there are those of an opposite copy.
 * For longer cycles it also writes a heartbeat for each route: a chain of copies that ends with this one.
 */
import type { Kafka, Producer } from "@samsa/client";
import type { RawRecord } from "@samsa/client/internals";
import type { Clock, Logger } from "@samsa/env";
import { messageWithCauses } from "../../connect-error.ts";
import { createInternalTopic, MirrorInternalTopic } from "./internal-topics.ts";
import { decodeHeartbeat, encodeHeartbeat, type MirrorHeartbeat, type MirrorHop } from "./mirror-records.ts";
import { heartbeatsTopic } from "./replication-policy.ts";
import { createNameFilter } from "./settings.ts";

const heartbeatMs = 5000;
/** How often the source's heartbeats are read. A new route is forwarded then. */
const pollMs = 1000;
/** A copy whose source gets copies itself waits so long, until their routes are forwarded. */
const routesMs = 3 * pollMs;
/** After that, a copy that has ended without a last heartbeat counts as ended. */
const silenceMsMax = 30_000;
/** Further routes that end at the source are ignored. */
const routesMax = 1000;
export const mirrorRenamingAdvice =
  "use DefaultReplicationPolicy, with the same name for each cluster in all source.cluster.alias and target.cluster.alias";

/** A chain of copies from the target to the source, which may have ended. */
interface OppositeRoute {
  readonly connectors: string;
  readonly isSelected: (topic: string) => boolean;
  /** The offset of its last heartbeat in the source. */
  readonly offset: number;
}

export interface MirrorCycleGuardOptions {
  /** The connector's name. */
  readonly name: string;
  readonly selected: Pick<MirrorHop, "topics" | "exclude">;
  readonly source: Kafka;
  readonly target: Kafka;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly sleep: (delayMs: number) => Promise<void>;
  /** Called if a cycle forms nevertheless, since its copies started at the same time. */
  readonly failed: (error: unknown) => void;
}

export class MirrorCycleGuard {
  /** The source's topic `heartbeats` has records that are no heartbeats. */
  hasOtherRecords = false;
  /** Why a cycle would not be found. */
  problem: string | undefined;
  readonly #options: MirrorCycleGuardOptions;
  readonly #producer: Producer<Uint8Array | null, Uint8Array | null>;
  readonly #heartbeats: MirrorInternalTopic;
  /** The current heartbeats of the copies into the source, by their `source`. */
  readonly #incoming = new Map<string, MirrorHeartbeat>();
  /** By the `source` of their heartbeats. */
  readonly #opposite = new Map<string, OppositeRoute>();
  #written: readonly MirrorHeartbeat[] = [];
  #topics: readonly string[] = [];
  #from = "";
  #to = "";
  #hasEnded = false;
  /** When the previous read began. Unread heartbeats were written later. */
  #lastReadMs = 0;
  /** When a heartbeat was last found that had expired before it was written, by the monotonic clock. */
  #lastLateMs = Number.NEGATIVE_INFINITY;

  constructor(options: MirrorCycleGuardOptions) {
    this.#options = options;
    this.#producer = options.target.producer();
    this.#heartbeats = new MirrorInternalTopic(options.source, heartbeatsTopic, (record) => this.#replay(record));
  }

  /** Rejects if the copy would close a cycle. `copiedTopics` returns the names of the topics that it would copy. */
  async claim(copiedTopics: () => Promise<readonly string[]>): Promise<void> {
    const { source, target, logger, failed } = this.#options;
    [this.#from, this.#to] = await Promise.all([idOf(source), idOf(target)]);
    this.#topics = await copiedTopics();
    const hasWaited = await this.#awaitRoutes();
    await createInternalTopic(target, logger, heartbeatsTopic, -1);
    // Of copies that start at once, at least one sees the others, because each writes before it reads.
    await this.#beat();
    await (hasWaited ? this.#read() : this.#awaitRoutes());
    this.#follow().catch(failed);
  }

  /** Throws if one of the topics would be copied in a cycle. */
  check(topics: readonly string[]): void {
    this.#topics = topics;
    if (this.#incoming.has(this.#to))
      throw new Error(
        `Another connector copies the topics of this cluster to the source, under the same names. Together they would copy every record again and again. Remove one of them, or ${mirrorRenamingAdvice}. When the other one stops, this one starts by itself, and also copies its records back.`,
      );
    for (const [name, { connectors, isSelected }] of this.#opposite) {
      const topic = this.#incoming.has(name) ? topics.find(isSelected) : undefined;
      if (topic === undefined) continue;
      throw new Error(
        `${topic} is copied from this cluster to the source by ${connectors}. With this connector they would copy every record again and again. Remove one of them or add the topic to its topics.exclude, or ${mirrorRenamingAdvice}.`,
      );
    }
  }

  /** Returns the last route that has copied the topic from the target to the source. */
  lastOppositeRoute(topic: string): OppositeRoute | undefined {
    const routes = [...this.#opposite.values()].filter(({ isSelected }) => isSelected(topic));
    return routes.toSorted((a, b) => a.offset - b.offset).at(-1);
  }

  async end(): Promise<void> {
    this.#hasEnded = true;
    this.#heartbeats.close();
    const warn = (error: unknown): void =>
      this.#options.logger.warn(`A heartbeat could not be written: ${messageWithCauses(error)}`);
    await this.#write([]).catch(warn);
    await this.#producer.close().catch(warn);
  }

  /** Returns false if nothing is copied into the source. */
  async #awaitRoutes(): Promise<boolean> {
    await this.#read();
    if (this.#incoming.size === 0) return false;
    await this.#options.sleep(routesMs);
    await this.#read();
    return true;
  }

  async #follow(): Promise<void> {
    while (!this.#hasEnded) {
      await this.#options.sleep(pollMs);
      await this.#read();
      if (!this.#hasEnded) await this.#beat();
    }
  }

  async #beat(): Promise<void> {
    const { clock, name, selected } = this.#options;
    const own: MirrorHop = { cluster: this.#from, connector: name, ...selected };
    const forwarded = [...this.#incoming.values()].flatMap(({ route }) =>
      route === undefined || route.some(({ cluster }) => cluster === this.#to) ? [] : [[...route, own]],
    );
    const common = { target: this.#to, timestampMs: clock.nowMs() };
    const heartbeats: MirrorHeartbeat[] = [{ ...common, source: this.#from }];
    for (const route of [[own], ...forwarded])
      heartbeats.push({ ...common, source: route.map((hop) => `${hop.cluster}/${hop.connector}`).join(" "), route });
    const sourcesOf = (all: readonly MirrorHeartbeat[]): string => all.map(({ source }) => source).join();
    // Readers compare the timestamp with their clocks, so a step in either direction calls for a new one.
    const isDue = Math.abs(common.timestampMs - (this.#written[0]?.timestampMs ?? 0)) >= heartbeatMs;
    if (isDue || sourcesOf(heartbeats) !== sourcesOf(this.#written)) await this.#write(heartbeats);
  }

  /** Also ends the earlier heartbeats that are not among these, with the timestamp 0. */
  async #write(heartbeats: readonly MirrorHeartbeat[]): Promise<void> {
    const ended = this.#written.filter(({ source }) => !heartbeats.some((each) => each.source === source));
    this.#written = heartbeats;
    const records = [...heartbeats, ...ended.map((each) => ({ ...each, timestampMs: 0 }))].map(encodeHeartbeat);
    await Promise.all(records.map((record) => this.#producer.send(heartbeatsTopic, { ...record, partition: 0 })));
  }

  async #read(): Promise<void> {
    const { source, signal, clock } = this.#options;
    const nowMs = clock.nowMs();
    const [found] = await source.admin().topics.describe([heartbeatsTopic]);
    this.problem =
      found?.error?.code === "TOPIC_AUTHORIZATION_FAILED"
        ? `A connector that copies the records back, again and again, would not be noticed. Grant READ on the topic ${heartbeatsTopic} in the source, even if it does not exist.`
        : undefined;
    if (found !== undefined && found.error === undefined) {
      this.hasOtherRecords ||= found.partitions.length > 1;
      await this.#heartbeats.catchUp(signal);
    }
    if (found?.error === undefined) this.#lastReadMs = nowMs;
    if (clock.monotonicMs() - this.#lastLateMs < silenceMsMax)
      this.problem ??= `Heartbeats of another mirror reach the source more than ${silenceMsMax / 1000} s late, so a cycle that copies the records again and again may not be noticed. Synchronize the clocks of the workers.`;
    for (const [name, heartbeat] of this.#incoming) if (this.#isExpired(heartbeat)) this.#incoming.delete(name);
    this.check(this.#topics);
  }

  #replay({ key, value, offset }: RawRecord): void {
    try {
      const heartbeat = decodeHeartbeat({ key: key ?? Buffer.alloc(0), value: value ?? Buffer.alloc(0) });
      if (heartbeat.target !== this.#from) return;
      this.#rememberOpposite(heartbeat, offset);
      if (heartbeat.timestampMs > 0 && this.#lastReadMs - heartbeat.timestampMs > silenceMsMax)
        this.#lastLateMs = this.#options.clock.monotonicMs();
      if (this.#isExpired(heartbeat)) this.#incoming.delete(heartbeat.source);
      else if (this.#incoming.size < routesMax || this.#incoming.has(heartbeat.source))
        this.#incoming.set(heartbeat.source, heartbeat);
    } catch {
      this.hasOtherRecords = true;
    }
  }

  #rememberOpposite({ source, route }: MirrorHeartbeat, offset: number): void {
    if (route?.[0]?.cluster !== this.#to || (this.#opposite.size >= routesMax && !this.#opposite.has(source))) return;
    let selections: readonly ((topic: string) => boolean)[] | undefined;
    this.#opposite.set(source, {
      connectors: route.map((hop) => hop.connector).join(", then "),
      isSelected(topic) {
        selections ??= route.map((hop) => createNameFilter(hop.topics, hop.exclude));
        return selections.every((isSelected) => isSelected(topic));
      },
      offset,
    });
  }

  #isExpired({ timestampMs }: MirrorHeartbeat): boolean {
    return this.#options.clock.nowMs() - timestampMs > silenceMsMax;
  }
}

async function idOf(kafka: Kafka): Promise<string> {
  return (await kafka.admin().cluster.describe()).clusterId ?? "";
}
