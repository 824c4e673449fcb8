/** Finds and moves the replicas of a broker between its log directories (KIP-113), by raw frames. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { decodeMessage } from "@samsa/protocol";
import { alterReplicaLogDirsRequest } from "@samsa/protocol/messages/alter-replica-log-dirs-request";
import { alterReplicaLogDirsResponse } from "@samsa/protocol/messages/alter-replica-log-dirs-response";
import { describeLogDirsRequest } from "@samsa/protocol/messages/describe-log-dirs-request";
import { describeLogDirsResponse } from "@samsa/protocol/messages/describe-log-dirs-response";
import type { RawConnection } from "../requests/raw-connection.ts";
import type { RunningBroker } from "../targets.ts";

const timeoutMs = 60_000;
const pollMs = 20;

interface Move {
  readonly path: string;
  readonly topic: string;
  readonly partitions?: readonly number[];
}

interface Location {
  readonly path: string;
  readonly offsetLag: unknown;
  readonly isFutureKey: boolean;
}

/** The replicas of a running broker. */
export class Replicas {
  readonly #broker: RunningBroker;
  readonly #connection: RawConnection;

  constructor(broker: RunningBroker, connection: RawConnection) {
    this.#broker = broker;
    this.#connection = connection;
  }

  /** Returns "topic-partition error", sorted. */
  async alter(version: number, ...moves: Move[]): Promise<string[]> {
    const dirs = moves.map(({ path, topic, partitions = [0] }) => ({
      path,
      topics: [{ name: topic, partitions: [...partitions] }],
    }));
    const body = await this.#connection.request(alterReplicaLogDirsRequest, version, { dirs });
    const { results } = decodeMessage(alterReplicaLogDirsResponse, version, body, { refuseTrailing: true });
    return results
      .flatMap(({ topicName, partitions }) =>
        partitions.map((each) => `${topicName}-${each.partitionIndex} ${each.errorCode}`),
      )
      .sort();
  }

  async locations(topic: string, partition = 0): Promise<Location[]> {
    const topics = [{ topic, partitions: [partition] }];
    const body = await this.#connection.request(describeLogDirsRequest, 4, { topics });
    const { results } = decodeMessage(describeLogDirsResponse, 4, body);
    return results.flatMap(({ logDir: path, topics }) =>
      topics.flatMap(({ partitions }) =>
        partitions.map(({ offsetLag, isFutureKey }) => ({ path, offsetLag, isFutureKey })),
      ),
    );
  }

  /** `seen` returns the last observed state for the error message. */
  async until(what: string, condition: () => Promise<boolean>, seen: () => unknown = () => ""): Promise<void> {
    for (const deadline = performance.now() + timeoutMs; performance.now() < deadline; await sleep(pollMs)) {
      if (await condition()) return;
    }
    const output = this.#broker.daemon.output().slice(-4000);
    assert.fail(`${what} did not come to pass ${inspect(seen())}; the broker said:\n${output}`);
  }

  /** The directory of the partition's current replica. */
  async home(topic: string, partition = 0): Promise<string> {
    await this.until(`${topic} has a log`, async () => (await this.locations(topic, partition)).length > 0);
    const [location] = (await this.locations(topic, partition)).filter(({ isFutureKey }) => !isFutureKey);
    assert(location !== undefined);
    return location.path;
  }

  async arrived(topic: string, path: string, partition = 0): Promise<void> {
    let all: Location[] = [];
    const isThere = async (): Promise<boolean> => {
      all = await this.locations(topic, partition);
      return all.length === 1 && all[0]?.path === path && !all[0].isFutureKey;
    };
    await this.until(`${topic} lies in ${path} alone`, isThere, () => all);
  }
}
