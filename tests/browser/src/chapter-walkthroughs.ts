/** What a reader presses in each chapter of the introduction, from its first task to its last, and the consequence. */
export interface ChapterWalkthrough {
  /** The buttons that the reader presses, in this order. */
  readonly buttons: readonly string[];
  /** The expected part of the engine's last state, or of its text. */
  readonly consequence: object | RegExp;
}

export const chapterWalkthroughs: Readonly<Record<string, ChapterWalkthrough>> = {
  log: {
    buttons: [
      ...["Append", "Next", "+2", "×3", "+2", "−1", "Next", "Nothing, it cannot do that", "Change entry 3", "Next"],
      ...["Yes, the entries are the same", "Copy and swap", "Next"],
      ...["Repair the entry", "Flip a bit of entry 3", "Restart the broker"],
    ],
    consequence: { value: 0, copied: { value: 11 } },
  },
  disk: {
    buttons: [
      ...["Write in order", "Next", "About as long as in order", "Write at random", "Next"],
      ...["Nobody", "Pay, and pull the plug", "Next", "Log, pay, and pull the plug"],
    ],
    consequence: { purses: { ada: 5, ben: 15 } },
  },
  replay: {
    buttons: [
      ...["Entry 3: ×4", "Next", "The same as Ada", "Let Ben read the log", "Next"],
      ...["No", "Append +luck", "Let Ben read it all again", "Next", "Append +clock"],
    ],
    consequence: { ada: [0, 5, 10, 7, 28, 20, 21, 42, 40] },
  },
  copy: {
    buttons: [
      ...["Copy", "Next", "Append +3", "Append ×2", "Next", "Read the new entries", "Next"],
      ...["Its V is wrong from then on", "Start one too late", "Next"],
      ...["The entry counts twice", "Start one too early"],
    ],
    consequence: { old: { value: 54 }, new: { value: 62 } },
  },
  clocks: {
    buttons: [
      ...["Ask and answer", "Next", "The order by time", "Put Ben’s clock ahead", "Next"],
      ...["Nothing", "Find what was said after 9:30"],
    ],
    consequence: /finds entry 5, though it is only 9 o’clock/,
  },
  producers: {
    buttons: [
      ...["Order", "Next", "Order four things", "Next", "Twice", "Order, and lose the answer", "Next"],
      ...["Once", "Number it, and lose the answer"],
    ],
    consequence: { doubles: [7] },
  },
  consumers: {
    buttons: [
      ...["Make the next order", "Next", "I do not know", "Let Dora read", "Next", "Crash the computer", "Next"],
      ...["Twice", "Make, then crash", "Next", "Never", "Tell, then crash"],
    ],
    consequence: { made: [1, 1, 2, 0, 1, 0] },
  },
  segments: {
    buttons: [
      ...["Write three days", "Next", "I do not know", "Write three more", "Write three more", "Next"],
      ...["The oldest ones", "Keep the newest of each person", "Next"],
      ...["The oldest entry that is left", "Send the reader away", "Next", "Show the files"],
    ],
    consequence: { files: [{ name: "00000000000000000015.log" }] },
  },
  partitions: {
    buttons: [
      ...["Switch hall", "Next", "Yes, every lamp", "Read everything", "Next"],
      ...["Yes, every lamp", "Add a partition", "Switch the hall lamp", "Read everything again"],
    ],
    consequence: { lamps: [{ name: "hall", isOn: true, seemsOn: false }] },
  },
  groups: {
    buttons: [
      ...["Order three dishes", "Next", "Every order, from the first one on", "Let Dora read", "Next"],
      ...["Another cook", "Crash the computer", "Let Ada come back", "Next", "Twice", "Freeze the computer"],
    ],
    consequence: /was made twice/,
  },
  replicas: {
    buttons: [
      ...["Write", "Next", "Yes", "Stop the leader", "Stop the leader", "Write “still”", "Next"],
      ...["No", "Stop a third one", "Write “hello?”", "Start all", "Next"],
      ...["It is deleted", "Cut off the leader", "Next"],
      ...["It comes back with its broker", "Stop the newer copy", "Let the older one lead"],
    ],
    consequence: /“sketch 2” is lost/,
  },
  tables: {
    buttons: [
      ...["Go", "Next", "Ben leaves", "Next", "All that the old one knew", "Crash the application", "Start a new one"],
    ],
    consequence: {
      where: [
        ["Ada", "garden"],
        ["Cleo", "kitchen"],
      ],
    },
  },
};
