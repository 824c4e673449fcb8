/** Statistics of produced and fetched records by topic. All partitions of a topic on this node share one object. */
import type { AppendResult } from "@samsa/log";
import { errorCode } from "@samsa/protocol";

export class TopicCounters {
  messagesIn = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** The bytes of batches that were too large. */
  bytesRejected = 0;
  replicationBytesIn = 0;
  replicationBytesOut = 0;
  /** Counted once for each partition of a request, as in Kafka. */
  produceRequests = 0;
  fetchRequests = 0;
  failedProduceRequests = 0;
  failedFetchRequests = 0;

  /** Counts an append of `length` bytes by a client or a coordinator. A duplicate counts as a request only. */
  appended({ error, sizeInBytes, baseOffset, lastOffset }: AppendResult, length: number): void {
    this.produceRequests++;
    if (error === errorCode.NONE) {
      if (sizeInBytes === 0) return;
      this.messagesIn += lastOffset - baseOffset + 1;
      this.bytesIn += length;
    } else if (error === errorCode.MESSAGE_TOO_LARGE || error === errorCode.RECORD_LIST_TOO_LARGE) {
      this.bytesRejected += length;
    } else if (error !== errorCode.NOT_LEADER_OR_FOLLOWER) this.failedProduceRequests++;
  }

  add(other: Readonly<TopicCounters>): void {
    this.messagesIn += other.messagesIn;
    this.bytesIn += other.bytesIn;
    this.bytesOut += other.bytesOut;
    this.bytesRejected += other.bytesRejected;
    this.replicationBytesIn += other.replicationBytesIn;
    this.replicationBytesOut += other.replicationBytesOut;
    this.produceRequests += other.produceRequests;
    this.fetchRequests += other.fetchRequests;
    this.failedProduceRequests += other.failedProduceRequests;
    this.failedFetchRequests += other.failedFetchRequests;
  }
}

export class TrafficCounters {
  readonly #byTopic = new Map<string, TopicCounters>();
  /** The counts of topics that are no longer here, so that totals never decrease. */
  readonly #deleted = new TopicCounters();

  of(topic: string): TopicCounters {
    let counters = this.#byTopic.get(topic);
    if (counters === undefined) {
      counters = new TopicCounters();
      this.#byTopic.set(topic, counters);
    }
    return counters;
  }

  /** The topic has no partition here any more. */
  forget(topic: string): void {
    const counters = this.#byTopic.get(topic);
    if (counters === undefined) return;
    this.#deleted.add(counters);
    this.#byTopic.delete(topic);
  }

  topics(): IterableIterator<[string, TopicCounters]> {
    return this.#byTopic.entries();
  }

  sum(): TopicCounters {
    const sum = new TopicCounters();
    sum.add(this.#deleted);
    for (const counters of this.#byTopic.values()) sum.add(counters);
    return sum;
  }
}
