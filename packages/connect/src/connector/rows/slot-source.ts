/** What the deletion of a source needs if its database keeps a log for it. */
import type { ConnectorContext, SettingDefinitions, SourceContext } from "../index.ts";

export interface SourceSlot {
  readonly name: string;
  /** It ends with the source's connection. */
  readonly isTemporary: boolean;
  /** Sentences with the statements that drop the slot and its publication. */
  readonly removalByHand: string;
}

export interface SlotSource<Definitions extends SettingDefinitions = SettingDefinitions> {
  /** Needs no connection. */
  slotOf(config: ConnectorContext<Definitions>["config"]): SourceSlot;
  /** Rejects if a slot that nobody reads may stay. Returns a sentence for each other object that stays. */
  dropSlot(context: ConnectorContext<Definitions> & Pick<SourceContext<Definitions>, "offsetOf">): Promise<string[]>;
}
