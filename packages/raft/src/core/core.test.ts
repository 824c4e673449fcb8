/**
 * The consensus core, with transcripts and with property tests. The transcripts are `testdata/*.txt`: one command per
 * line, followed by its indented results; `SAMSA_RECORD=1` updates the results.
 */
import assert from "node:assert";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { describeQuorum } from "./describe.ts";
import type { ElectionState } from "./election-state.ts";
import type { RaftEffect, RaftInput, RaftState, RaftStepContext } from "./state.ts";
import { applyRaftInput, initialRaftState } from "./step.ts";
import { localVoter, staticVoter, type Voter, type VoterSet } from "./voter-set.ts";

const timings = { electionTimeoutMs: 1000, electionBackoffMaxMs: 1000, fetchTimeoutMs: 2000 };
const initial = (local: Voter, staticVoters: VoterSet): RaftState =>
  initialRaftState({ local, listenerName: "", staticVoters, timings, hasBootstrapServers: false });
const at = (nowMs: number): RaftStepContext => ({ nowMs, monotonicMs: nowMs, chance: 0 });

const directory = join(import.meta.dirname, "testdata");

for (const name of readdirSync(directory)) {
  test(`the Raft state machine matches the transcript: ${name.replace(".txt", "").replaceAll("-", " ")}`, () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const actual = replay(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, actual);
    else assert.equal(actual, recorded);
  });
}

function replay(text: string): string {
  const transcript = new Transcript();
  const lines = text.split("\n").filter((line) => !line.startsWith("  "));
  return lines.flatMap((line) => [line, ...transcript.run(line).map((outcome) => `  ${outcome}`)]).join("\n");
}

class Transcript {
  #local = localVoter(0, "", []);
  #voters: ReturnType<typeof staticVoter>[] = [];
  #state = initial(this.#local, []);

  run(line: string): string[] {
    if (line === "" || line.startsWith("#")) return [];
    const [command, argument] = /^(\w+) ?(.*)$/.exec(line)?.slice(1) ?? [];
    const given = argument === undefined || argument === "" ? undefined : JSON.parse(argument);
    switch (command) {
      case "local":
        this.#local = localVoter(given.id, given.directoryId, given.endpoints);
        return this.#reset();
      case "static":
        this.#voters = given.map(({ id, endpoint }: Parameters<typeof voterOf>[0]) => voterOf({ id, endpoint }));
        return this.#reset();
      case "reset":
        return this.#reset();
      case "step":
        return this.#step(given);
      case "describe":
        return [JSON.stringify(describeQuorum(this.#state, 1_000, at(1_000).monotonicMs)) ?? "nothing"];
      default:
        throw new Error(`no such command: ${line}`);
    }
  }

  #reset(): string[] {
    this.#state = initial(this.#local, this.#voters);
    return [];
  }

  #step(input: RaftInput): string[] {
    const { state, effects } = applyRaftInput(this.#state, input, at(1_000));
    this.#state = state;
    return effects.map(({ type, ...rest }) => `${type} ${JSON.stringify(rest)}`);
  }
}

function voterOf({ id, endpoint }: { id: number; endpoint: { name: string; host: string; port: number } }) {
  return staticVoter(id, endpoint);
}

/** A replica that crashes sometimes: durable records survive, others may be lost in part. */
class Replica {
  readonly leaders: number[] = [];
  commits = 0;
  #highWatermark = -1;
  #endpoint = { name: "CONTROLLER", host: "h", port: 1 };
  #state: RaftState = this.#blank();
  #election: ElectionState | undefined;
  /** The epoch of every record in the log. */
  #log: number[] = [];
  #syncedOffset = 0;
  /** The epochs of all records that were ever committed, by offset. */
  readonly #committed: number[] = [];

  #blank(): RaftState {
    const voter = localVoter(1, "AAAAAAAAAAAAAAAAAAAAQQ", [this.#endpoint]);
    return initial(voter, [staticVoter(1, this.#endpoint)]);
  }

  start(): void {
    this.#highWatermark = -1;
    this.#state = this.#blank();
    const election = this.#election;
    this.#take({ type: "start", election, endOffset: this.#log.length, lastEpoch: this.#log.at(-1) ?? 0 });
  }

  append(recordCount: number): void {
    this.#take({ type: "append", epoch: this.#state.epoch, recordCount });
  }

  sync(fraction: number): void {
    this.#syncedOffset += Math.ceil((this.#log.length - this.#syncedOffset) * fraction);
    this.#take({ type: "synced", endOffset: this.#syncedOffset });
  }

  resign(): void {
    this.#take({ type: "resign" });
  }

  crash(fraction: number): void {
    const kept = this.#syncedOffset + Math.ceil((this.#log.length - this.#syncedOffset) * fraction);
    this.#log = this.#log.slice(0, kept);
    this.#syncedOffset = kept;
    this.start();
  }

  #take(input: RaftInput): void {
    const before = this.#state;
    const { state, effects } = applyRaftInput(before, input, at(0));
    if (input.type !== "start") assert(state.epoch >= before.epoch, "the epoch must not decrease");
    this.#state = state;
    for (const effect of effects) this.#execute(effect);
    assert(state.role.name !== "leader" || state.endOffset === this.#log.length, "every offset was handed out once");
  }

  #execute(effect: RaftEffect): void {
    switch (effect.type) {
      case "persistElection":
        assert(effect.election.epoch > (this.#election?.epoch ?? 0), "each leadership has an epoch of its own");
        this.#election = effect.election;
        break;
      case "appendControlBatch":
        assert.equal(this.#election?.epoch, effect.epoch, "the election is durable before its epoch is written");
        this.#write(effect.baseOffset, effect.epoch, effect.records.length);
        break;
      case "appendBatch":
        this.#write(effect.baseOffset, effect.epoch, this.#state.endOffset - effect.baseOffset);
        break;
      case "announceLeader":
        if (effect.leaderId === -1) break;
        assert(effect.epoch > (this.leaders.at(-1) ?? 0), "at most one leader an epoch");
        this.leaders.push(effect.epoch);
        break;
      case "advanceHighWatermark":
        this.#commit(effect.offset);
        break;
      default:
    }
  }

  #write(baseOffset: number, epoch: number, count: number): void {
    assert.equal(baseOffset, this.#log.length);
    assert(epoch >= (this.#log.at(-1) ?? 0), "epochs in the log never fall");
    for (let index = 0; index < count; index++) this.#log.push(epoch);
  }

  #commit(highWatermark: number): void {
    assert(highWatermark > this.#highWatermark, "the high watermark must not decrease");
    assert(highWatermark >= this.#committed.length, "what was committed once stays committed");
    assert(highWatermark <= this.#syncedOffset, "only what is durable is committed");
    assert.equal(this.#log[highWatermark - 1], this.#state.epoch, "the leader's own epoch has reached it");
    this.#highWatermark = highWatermark;
    this.commits++;
    for (let offset = 0; offset < highWatermark; offset++) {
      assert.equal(this.#committed[offset] ?? this.#log[offset], this.#log[offset], `record ${offset} changed`);
      this.#committed[offset] = this.#log[offset] ?? -1;
    }
  }
}

test("Raft keeps its epochs, high watermark and committed records through appends, syncs, crashes and restarts", async () => {
  const action = fc.oneof(
    {
      weight: 4,
      arbitrary: fc.record({ type: fc.constant("append" as const), count: fc.integer({ min: 1, max: 5 }) }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        type: fc.constant("sync" as const),
        fraction: fc.constantFrom(0, 0.3, 0.7, 1),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        type: fc.constant("crash" as const),
        fraction: fc.constantFrom(0, 0.3, 0.7, 1),
      }),
    },
    { weight: 1, arbitrary: fc.record({ type: fc.constant("resign" as const) }) },
  );
  let commits = 0;
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 60, size: "max" }), (actions) => {
      const replica = new Replica();
      replica.start();
      for (const each of actions) {
        if (each.type === "append") replica.append(each.count);
        else if (each.type === "sync") replica.sync(each.fraction);
        else if (each.type === "resign") replica.resign();
        else replica.crash(each.fraction);
      }
      commits += replica.commits;
      const crashes = actions.filter(({ type }) => type === "crash").length;
      assert.equal(replica.leaders.length, crashes + 1, "every start leads to a leadership");
    }),
    { numRuns: 500 },
  );
  assert(commits > 1000, `the runs must commit a lot, not ${commits} times`);
});

test("the Raft state machine throws on an invalid input, such as a second start", () => {
  const state = initial(localVoter(1, "AAAAAAAAAAAAAAAAAAAAQQ", []), []);
  const leader = applyRaftInput(
    initial(localVoter(1, "AAAAAAAAAAAAAAAAAAAAQQ", []), [staticVoter(1, { name: "C", host: "h", port: 1 })]),
    { type: "start", election: undefined, endOffset: 0, lastEpoch: 0 },
    at(0),
  ).state;
  assert.throws(
    () => applyRaftInput(leader, { type: "start", election: undefined, endOffset: 0, lastEpoch: 0 }, at(0)),
    /already started/,
  );
  assert.throws(() => applyRaftInput(leader, { type: "synced", endOffset: 2 }, at(0)), /appended/);
  assert.throws(
    () => applyRaftInput(state, { type: "append", epoch: 0, recordCount: 0 }, at(0)),
    /at least one record/,
  );
  const synced = applyRaftInput(leader, { type: "synced", endOffset: 1 }, at(0)).state;
  assert.throws(() => applyRaftInput(synced, { type: "synced", endOffset: 0 }, at(0)), /must not decrease/);
});
