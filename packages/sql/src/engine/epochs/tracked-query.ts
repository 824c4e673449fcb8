/** The read-only interface of a `RunningQuery`, for the epochs, the status of views and reads. */

import type { TopicInfo } from "@samsa/client";
import type { Deadline, SourceBoundary, TopicEnds } from "@samsa/client/internals";
import type { Problem } from "@samsa/health/problems";
import type { Application, TaskStatus } from "@samsa/streams";
import type { DataSource } from "../../language/sources/source.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import type { ProcessingLog } from "../records/graph-context.ts";
import type { QueryTopology } from "../topology/query-topology.ts";
import type { MigrationGuard } from "../views/source-decoder.ts";
import type { LongWork } from "../views/task/long-work.ts";
import type { TrackedView } from "./tracked-view.ts";

export interface QueryFailure {
  readonly reason: string;
  readonly timeMs: number;
}

export type QueryState = "RUNNING" | "PAUSED" | "ERROR" | "STARTING";

export interface TrackedQuery {
  readonly query: PersistentQuery;
  /** The stream or table that the query writes to. */
  readonly target: DataSource;
  readonly state: QueryState;
  readonly failure: QueryFailure | undefined;
  /** Why a view keeps its last state. */
  readonly stopReason: string | undefined;
  /** How far this server has followed the replacement of the view (`query.retirement`). */
  readonly duty: "writing" | "serving" | "left";
  readonly closing: AbortSignal;
  /** Aborts when the next version of its view has taken its place. */
  readonly replaced: AbortController;
  readonly graph: QueryTopology;
  readonly longWork: LongWork | undefined;
  readonly application: Application | undefined;
  readonly tasks: readonly TaskStatus[];
  /** Set for a consistent view. */
  readonly view: TrackedView | undefined;
  /** Set for any view. */
  readonly watch: ViewChecks | undefined;
  /** Set if the query shares the task of a set of stored tables. */
  readonly tableSet:
    | { readonly applicationId: string; readonly isAlone: boolean; copyOf(id: string): TrackedQuery | undefined }
    | undefined;
  readonly problems: { readonly note: ProcessingLog; readonly unacknowledged: readonly Problem[] };
  readonly completeness: ResultCompleteness;
  readonly applicationId: string;
  applicationIdOf(queryId: string): string;
}

/** Up to which time a result has everything that the original sources had committed. */
export interface ResultCompleteness {
  readonly lastCompleteMs: number;
  readonly isStale: boolean;
  /** The topics that the query reads itself. */
  readonly inputs: readonly string[];
  readonly upstreamTopics: readonly string[];
  completeMs(waitMs: number): Promise<number | undefined>;
  silentConnectors(): Promise<readonly string[]>;
}

/** The checks that can keep a view from an epoch. */
export interface ViewChecks {
  readonly status: { readonly problems: readonly Problem[]; readonly rowProblems: readonly Problem[] };
  readonly input: { stored(): Promise<void>; compareIds(topics: readonly TopicInfo[]): Promise<void> };
  readonly migrations: MigrationGuard & {
    noteBoundaries(boundaries: ReadonlyMap<string, SourceBoundary>): void;
    allows(ends: TopicEnds): boolean;
    acceptsFirstStep(ends: TopicEnds): boolean;
  };
  readonly sources: {
    readonly stopReason: string | undefined;
    readonly lacksColumn: boolean;
    noteBoundaries(boundaries: ReadonlyMap<string, SourceBoundary>): void;
    stopsAt(topic: string): boolean;
    confirmStop(deadline: Deadline): Promise<void>;
    confirmColumns(deadline: Deadline): Promise<void>;
  };
}
