/**
 * What offsets and each type of group contribute to the state of a partition: how their records are replayed, and what
 * happens after a load or a metadata change.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { ReplayContext } from "../runtime/coordinator-state.ts";
import type { GroupRecord } from "./group-record.ts";

export interface GroupStateHandlers {
  readonly replay: {
    readonly [Type in GroupRecord["type"]]?: (
      state: GroupCoordinatorState,
      record: Extract<GroupRecord, { type: Type }>,
      context: ReplayContext,
    ) => void;
  };
  /** Called when everything is replayed; timers are set here. */
  loaded?(state: GroupCoordinatorState): void;
  /** Called only after `loaded`. `previous`: the image at that time, or at the previous change. */
  metadataChanged?(state: GroupCoordinatorState, previous: MetadataImage): void;
}
