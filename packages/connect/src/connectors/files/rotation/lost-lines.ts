/** The lines of files that are known to be unread, or read twice. */

import { createProblem, type Problem } from "@samsa/health/problems";
import type { FileReader } from "../file-reader.ts";

const advice = "If they exist in another file, add that to the connector's files.";

export const unreadRestProblem = ({ filename, position }: FileReader, event: string): Problem =>
  createProblem(
    "records-missed",
    filename,
    `${filename} ${event} before its lines after byte ${position} were read. ${advice}`,
  );

export const duplicateCopyProblem = ({ filename, position }: FileReader, copy: string): Problem =>
  createProblem(
    "records-repeated",
    filename,
    `${filename} was copied to ${copy}, which was found before the truncation, so its first ${position} bytes are read twice. Rotate by renaming. If the pattern matches the copies, leave them out.`,
  );

export const duplicateLinesProblem = ({ filename, position }: FileReader, renamed: string): Problem =>
  createProblem(
    "records-repeated",
    filename,
    `${filename} was renamed to ${renamed}, so its first ${position} bytes are read twice. Use tasks.max=1, or a pattern that leaves such names out.`,
  );

export const halfWrittenFileProblem = ({ filename, position }: FileReader): Problem =>
  createProblem(
    "records-repeated",
    filename,
    `${filename} was created again and found half written, so its first ${position} bytes are read twice. Write to another name, and then rename the file.`,
  );

export const linkedFileProblem = (filename: string, other: string): Problem =>
  createProblem(
    "records-repeated",
    filename,
    `${filename} and ${other} are the same file and belong to different tasks, so its lines are read twice. Use tasks.max=1, or a pattern that leaves links out.`,
  );

export const unfinishedFileProblem = (filename: string): Problem =>
  createProblem(
    "records-missed",
    filename,
    `${filename} was replaced, and the connector stopped while it read the rest of the old file. Those lines are missing. ${advice}`,
  );
