/**
 * A snapshot of a run as plain data, with everything that the drawings need. Times are milliseconds of virtual time.
 */
export interface NodeSnapshot {
  readonly id: number;
  readonly isRunning: boolean;
  /** Whether the node is the active controller. */
  readonly isController: boolean;
}

export interface RecordSnapshot {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly timestampMs: number;
  /** The checksum of the stored batch does not match. */
  readonly isDamaged: boolean;
  /** A transaction marker. */
  readonly isControl: boolean;
  /** The first offset of the batch. */
  readonly batch: number;
  readonly producerId: number;
}

/** A segment file of a partition's log. */
export interface SegmentSnapshot {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
}

/** A node's replica of a partition. If the node is down, it is read from the disk. */
export interface ReplicaSnapshot {
  readonly node: number;
  readonly topic: string;
  readonly partition: number;
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly segments: readonly SegmentSnapshot[];
  readonly records: readonly RecordSnapshot[];
}

/** A request or a response in transit between two hosts. */
export interface MessageSnapshot {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  /** Kafka's name of the request, such as `Produce`. */
  readonly api: string;
  readonly isRequest: boolean;
  /** The values of the records in the message. */
  readonly values: readonly string[];
  readonly sentMs: number;
  readonly arrivesMs: number;
  /** The connection is cut, and the message is waiting. */
  readonly isHeld: boolean;
}

/** The function of Samsa that caused an event. */
export interface SourceCodeReference {
  /** Relative to the root of the repository. */
  readonly file: string;
  readonly name: string;
}

/** An event in one or more sentences, with the code that caused it and the equivalent command for a real cluster. */
export interface EventExplanation {
  readonly text: string;
  readonly code?: SourceCodeReference;
  readonly command?: string;
  /** Time stops after this frame until the user has read the text. */
  readonly isPause?: boolean;
}

export interface SimulationFrame<State = unknown> {
  readonly atMs: number;
  readonly nodes: readonly NodeSnapshot[];
  readonly replicas: readonly ReplicaSnapshot[];
  readonly messages: readonly MessageSnapshot[];
  /** The last explanation. */
  readonly explanation: EventExplanation | undefined;
  /** The number of explanations so far, which distinguishes a repeated text from an old one. */
  readonly explanationCount: number;
  /** The number of the user's actions so far. */
  readonly actions: number;
  /** The completed tasks. */
  readonly done: readonly string[];
  /** What happened in the tasks that ask for a guess, by the name of the task. */
  readonly outcomes: Readonly<Record<string, string>>;
  /** The chapter's own state. */
  readonly state: State;
}
