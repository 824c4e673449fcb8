/** Every bundle evaluates this module first, before a missing API can cause an obscure error. */
if (Number.parseInt(process.versions.node, 10) < 26) {
  const message = `Samsa requires Node 26 or newer; this is Node ${process.versions.node}.`;
  throw Object.assign(new Error(message), { code: "UNSUPPORTED_NODE" });
}
