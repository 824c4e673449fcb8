/** Checks paths from configurations against the folders that an operator allows. */
import { isAbsolute, relative } from "node:path";

/** True for the folder itself, too. Symbolic links are not resolved. */
export function isWithinFolder(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(/[\\/]/)[0] !== "..";
}
