/** The folders that are removed with the temporary nodes of this process, by the address of the node. */
export const temporaryNodeFolders: Map<string, string> = new Map();
