/**
 * Keeps a scheduler log short. A checkpoint writes each unfinished job again, as it was at one offset, which is its basis.
 * A replay can then begin at the basis, and no job needs an older record, however late it is due.
 *
 * Invariant: records are deleted only below the basis of a checkpoint that has been complete for a day. So the log has
 * the whole history, or a copy, of each job that ended within that day.
 */
import { ProcessedRecords } from "../../admin/processed-records.ts";
import { successful } from "../../admin/requests/requests.ts";
import type { Deadline } from "../../cluster/deadline.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import { controlKey, type LogEvent, recordOfEvent, schedulerTopicOf } from "./job-events.ts";
import { type JobState, storeJob } from "./job-state.ts";
import { finishedJobMs } from "./job-status.ts";
import type { JobValues } from "./job-values.ts";
import type { LogFollower } from "./log-follower.ts";
import type { UnfinishedJobs } from "./log-state.ts";

/** A checkpoint is due when a replay would read four times the unfinished jobs, and this much more. */
const slackBytes = 4 * 1_048_576;
/** After this time twice the unfinished jobs are enough, so that a quiet queue is trimmed too. */
const quietMs = 3_600_000;
/** The size of the last checkpoint's own record and of a few more. */
const quietSlackBytes = 250;
const chunkJobsMax = 1000;
const chunkBytesMax = 1_048_576;

export class Checkpoints {
  readonly #context: DelayMoverContext;
  readonly #follower: LogFollower;
  readonly #values: JobValues;
  readonly #processed: ProcessedRecords;
  #trimmedBelow = 0;

  constructor(context: DelayMoverContext, follower: LogFollower, values: JobValues) {
    const { kafka, queue, logger } = context;
    this.#context = context;
    this.#follower = follower;
    this.#values = values;
    this.#processed = new ProcessedRecords(kafka, {
      ignoredGroupId: schedulerTopicOf(queue),
      hiddenGroupsLogger: logger,
    });
  }

  /** `unfinished` must be at the follower's position. */
  async writeIfDue(unfinished: UnfinishedJobs, stopping: Deadline): Promise<void> {
    const { queue, world, writer } = this.#context;
    const { position: basis, control } = this.#follower;
    const { jobBytes, logBytes } = unfinished;
    const isQuiet = world.clock.nowMs() - (control.checkpoint?.timestamp ?? 0) > quietMs;
    if (logBytes <= (isQuiet ? 2 * jobBytes + quietSlackBytes : 4 * jobBytes + slackBytes)) return;
    const jobs = [...unfinished.jobs.values()].sort((one, other) => other.valueOffset - one.valueOffset);
    for (const chunk of takeChunks(jobs)) {
      stopping.check();
      await this.#copy(chunk, basis, stopping);
    }
    const event: LogEvent = { kind: "checkpoint", basis, scheduler: control.scheduler, isPaused: control.isPaused };
    await writer.writeEvent(recordOfEvent(queue, controlKey, event));
    unfinished.logBytes -= logBytes;
  }

  async trim(stopping: Deadline): Promise<void> {
    const { queue, world } = this.#context;
    const { reader, position } = this.#follower;
    const recent = (await reader.offsetAt(world.clock.nowMs() - finishedJobMs)) ?? position;
    const offset = (await reader.control(Math.min(recent, position), stopping)).checkpoint?.basis ?? 0;
    if (offset <= this.#trimmedBelow) return;
    stopping.check();
    const [outcome] = successful(
      await this.#processed.delete([{ topic: schedulerTopicOf(queue), partition: 0, offset }]),
    );
    this.#trimmedBelow = outcome?.lowWatermark ?? 0;
  }

  async #copy(jobs: readonly JobState[], basis: number, stopping: Deadline): Promise<void> {
    const { queue, writer } = this.#context;
    const copies = jobs.flatMap((job) => [
      { job, state: storeJob(job) },
      ...(job.next === undefined ? [] : [{ job: job.next, state: undefined }]),
    ]);
    const offsets = copies.map(({ job }) => job.valueOffset);
    const contents = await this.#values.read(offsets, stopping);
    const writing = copies.map(({ job: { id, valueOffset }, state }) => {
      const content = contents.get(valueOffset);
      // The job must keep the offset of a deleted value, so that it fails instead of running without one.
      const from = content === undefined ? -1 : valueOffset;
      return writer.writeEvent(recordOfEvent(queue, id, { kind: "copy", basis, from, state }, content));
    });
    await Promise.all(writing);
  }
}

/** Empties the list from its end. Each copy gives its job a new state, so the list would double the memory. */
function* takeChunks(jobs: JobState[]): Generator<JobState[]> {
  let chunk: JobState[] = [];
  let bytes = 0;
  for (let job = jobs.pop(); job !== undefined; job = jobs.pop()) {
    chunk.push(job);
    bytes += job.bytes + (job.next?.bytes ?? 0);
    if (chunk.length < chunkJobsMax && bytes < chunkBytesMax) continue;
    yield chunk;
    [chunk, bytes] = [[], 0];
  }
  yield chunk;
}
