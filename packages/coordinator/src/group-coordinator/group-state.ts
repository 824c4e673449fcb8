/**
 * The state of one partition of `__consumer_offsets`: groups of all types and their offsets.
 *
 * Invariants: recorded state is only changed by replaying records; other state (waiting members, timers) is only in
 * memory and belongs to its type of group.
 */
import { emptyMetadataImage } from "@samsa/metadata/image";
import { classicGroupHandlers } from "../classic-groups/classic-group-handlers.ts";
import { consumerGroupHandlers } from "../consumer-groups/consumer-group-handlers.ts";
import type { CoordinatedGroup } from "../groups/group.ts";
import type { GroupRecord } from "../groups/group-record.ts";
import type { GroupSettings } from "../groups/group-settings.ts";
import type { GroupStateHandlers } from "../groups/group-state-handlers.ts";
import { CommittedOffsets } from "../offsets/committed-offsets.ts";
import { correctCommittedOffsets } from "../offsets/correct-offsets.ts";
import { offsetStateHandlers } from "../offsets/offset-handlers.ts";
import type { RecoveredEndOffsets } from "../runtime/coordinator-log.ts";
import type {
  CoordinatorServices,
  CoordinatorState,
  ProducerIdAndEpoch,
  ReplayContext,
} from "../runtime/coordinator-state.ts";
import { shareGroupHandlers } from "../share-groups/share-group-handlers.ts";
import { removeAllStreamsMembers } from "../streams-groups/members/remove-member.ts";
import { streamsGroupHandlers } from "../streams-groups/streams-group-handlers.ts";

const parts: readonly GroupStateHandlers[] = [
  offsetStateHandlers,
  classicGroupHandlers,
  consumerGroupHandlers,
  streamsGroupHandlers,
  shareGroupHandlers,
];

/** The measured size of a group without members and offsets: 700 to 1,600 bytes, by its type. */
const groupBytes = 1000;

type Replay = (state: GroupCoordinatorState, record: GroupRecord, context: ReplayContext) => void;

// The cast is safe because each part's table is typed to pair every record type with its own record.
const replays = new Map(parts.flatMap(({ replay }) => Object.entries(replay) as [string, Replay][]));

export class GroupCoordinatorState implements CoordinatorState<GroupRecord> {
  readonly services: CoordinatorServices<GroupRecord>;
  readonly settings: () => GroupSettings;
  readonly groups = new Map<string, CoordinatedGroup>();
  readonly offsets = new CommittedOffsets();
  #image = emptyMetadataImage;
  #loadedBytes = 0;

  constructor(services: CoordinatorServices<GroupRecord>, settings: () => GroupSettings) {
    this.services = services;
    this.settings = settings;
  }

  /** The groups, and an estimate of their size with their offsets. */
  get size(): { readonly entries: number; readonly heapBytes: number; readonly loadedBytes: number } {
    const entries = this.groups.size;
    return { entries, heapBytes: entries * groupBytes + this.offsets.stable.heapBytes, loadedBytes: this.#loadedBytes };
  }

  replay(record: GroupRecord, context: ReplayContext): void {
    replays.get(record.type)?.(this, record, context);
  }

  endTransaction(producer: ProducerIdAndEpoch, isCommitted: boolean): void {
    this.offsets.endTransaction(producer, isCommitted);
  }

  loaded(): void {
    this.#loadedBytes = this.size.heapBytes;
    this.#image = this.services.image();
    for (const part of parts) part.loaded?.(this);
  }

  afterPowerFailure(endOffsetOf: RecoveredEndOffsets): void {
    correctCommittedOffsets(this, endOffsetOf);
    removeAllStreamsMembers(this);
  }

  metadataChanged(): void {
    const previous = this.#image;
    this.#image = this.services.image();
    for (const part of parts) part.metadataChanged?.(this, previous);
  }
}
