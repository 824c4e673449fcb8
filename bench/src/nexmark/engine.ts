/** What the benchmark needs of Samsa's SQL server and of Flink. */
import type { Daemon } from "@samsa/interop-tests/processes";
import type { Input, Source } from "./input.ts";

export const engineNames = ["samsa", "flink", "flink-tuned"] as const;
export type EngineName = (typeof engineNames)[number];

/** The limit for each step of a run. */
export const stepMsMax = 300_000;

/** One query on one engine. */
export interface Run {
  /** Unique; it names the topics, the group and the transactions. */
  readonly id: string;
  readonly engine: EngineName;
  readonly query: string;
  /** In the SQL of views. */
  readonly select: string;
  readonly input: Input;
}

export const topicOf = ({ id }: Run, name: Source | "result"): string => `${id}-${name}`;

export class UnsupportedQueryError extends Error {}

export interface Engine {
  readonly daemon: Daemon;
  /** Starts the query, and resolves when it has committed the warm-up. */
  start(run: Run): Promise<void>;
  /** Resolves when the results of the whole input are committed. */
  finish(run: Run): Promise<void>;
  /** Removes the query with its state and its result. */
  remove(run: Run): Promise<void>;
  /** What the current query has written to checkpoints so far. */
  checkpointBytes?(): Promise<number>;
  /** The CPU time of the threads that only compile. */
  compilerSeconds?(): number;
}
