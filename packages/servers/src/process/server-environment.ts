/** The environment of a server's process. A node's thread pool grows with its log directories, which a server lacks. */

/** With this, a node with all servers stays below a container's common limit of 100 processes and threads. */
const serverThreadsMax = 8;

export function serverEnvironment(ofNode: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (Number(ofNode.UV_THREADPOOL_SIZE) > serverThreadsMax)
    return { ...ofNode, UV_THREADPOOL_SIZE: String(serverThreadsMax) };
  return ofNode;
}
