/** Paths as the file system seam, file URLs and shells need them. */
import { isWindows } from "./processes.ts";

/** Code behind the seams splits paths at slashes, which Windows accepts, too. */
export function portablePath(path: string): string {
  return isWindows ? path.replaceAll("\\", "/") : path;
}

/** `folder` is absolute. Nothing is percent-encoded, because Iceberg's readers do not decode locations. */
export function fileUrlOfFolder(folder: string): string {
  return `file:///${portablePath(folder).replace(/^\//, "")}`;
}

/** The reverse of `fileUrlOfFolder`. Returns other texts unchanged. */
export function folderOfFileUrl(text: string): string {
  return text.replace(isWindows ? /^file:\/\/(?:\/?(?=[a-z]:)|(?=\/))/i : /^file:\/\/(?=\/)/i, "");
}

/** Quotes one argument of a command. cmd.exe has no single quotes. */
export function shellQuote(text: string): string {
  if (/^[\w./:@%+=,-]+$/.test(portablePath(text))) return text;
  return isWindows ? `"${text.replaceAll('"', '""')}"` : `'${text.replaceAll("'", "'\\''")}'`;
}
