/**
 * The seeds that the simulation runs in Node and in a browser. A seed that has found a bug stays,
 * although every change of the code changes its course; the bug itself has its own test beside the code.
 */
export const seeds: readonly number[] = [
  1, 2, 3, 4, 5, 6, 7, 8, 9,
  // The metadata log on a full disk: the node did not finish stopping (raft, broker).
  12,
  // Two directories, one of which fails at startup: its logs were created again in the other one (broker).
  31,
  // A torn producer snapshot after a clean stop: a batch was accepted twice (log).
  388,
];
